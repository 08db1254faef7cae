package io.epmesh.chaos.hosts;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Hosts whose peers keep certificates for their nodes. Closing it ends all that runs there.
public final class TlsMesh implements AutoCloseable {
    public static final String ENV = "eval \"$(epmesh env --tls)\"";

    public static final Path NEWEST_PREFIX = Peer.ROOT.resolve("target/otp/newest");

    private final Hosts hosts;
    private final List<Peer> peers = new ArrayList<>();

    /// The oldest and the newest release that nodes with TLS are tested on.
    public enum Otp {
        INSTALLED(""),
        NEWEST("export PATH='%s/bin':$PATH; ".formatted(NEWEST_PREFIX));

        /// Shell commands that select this OTP release.
        public final String select;

        Otp(String select) {
            this.select = select;
        }
    }

    /// Skips the calling test, with the reason, if this machine lacks hosts or a release with TLS.
    public static void assumePossible() {
        assumeTrue(
                Files.exists(NEWEST_PREFIX.resolve("fetched")),
                "the newest OTP: fetched by bin/verify --all");
        Hosts.assumePossible();
        assumeTrue(
                Commands.run("erl", "-noshell", "-eval", "ssl:module_info(), halt().").exit() == 0,
                "erlang-ssl is not installed");
    }

    /// Sets up the hosts, and a key `first.pem`.
    public TlsMesh(int count) throws IOException {
        assumePossible();
        hosts = Hosts.start(count);
        try {
            useKeys(newKey("first.pem"));
        } catch (IOException | RuntimeException | AssertionError failed) {
            hosts.close();
            throw failed;
        }
    }

    public Hosts hosts() {
        return hosts;
    }

    public Host host(int number) {
        return hosts.host(number);
    }

    public List<Peer> peers() {
        return peers;
    }

    /// A file that all hosts see.
    public Path shared(String name) {
        return host(1).directory().resolveSibling(name);
    }

    public Path newKey(String name) {
        host(1).epmesh("keys", "new", shared(name).toString()).orFail();
        return shared(name);
    }

    /// Replaces the key file of all peers with these keys, in this order.
    public void useKeys(Path... keys) throws IOException {
        StringBuilder text = new StringBuilder();
        for (Path key : keys) {
            text.append(Files.readString(key));
        }
        Path draft = Files.writeString(shared("draft.pem"), text);
        Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString("rw-------"));
        Files.move(draft, shared("mesh.pem"), StandardCopyOption.ATOMIC_MOVE);
    }

    /// Starts the peers of the first `count` hosts, and waits until they answer.
    ///
    /// @param more lines of configuration
    public void start(int count, String... more) throws IOException {
        List<Host> members = hosts.all().subList(0, count);
        String[] lines =
                Stream.concat(Stream.of("node-tls = true"), Stream.of(more)).toArray(String[]::new);
        for (Host host : members) {
            peers.add(Peer.withKey(host, shared("mesh.pem"), members, lines));
        }
        peers.forEach(Peer::awaitHttp);
    }

    /// Starts a node as the manual says, without waiting for it.
    ///
    /// @param flags for `erl`, with the node's name
    public ErlangNode launch(int host, Otp otp, String flags) throws IOException {
        return launch(host, otp, ENV, flags);
    }

    /// Launches a node after the shell commands in `setup`.
    public ErlangNode launch(int host, Otp otp, String setup, String flags) throws IOException {
        return ErlangNode.shell(
                Workplace.of(host(host)),
                "%s%s; exec erl -start_epmd false %s %s"
                        .formatted(otp.select, setup, ErlangNode.SETUP_TIME, flags),
                flags);
    }

    public static void awaitStart(ErlangNode... nodes) throws InterruptedException {
        for (ErlangNode node : nodes) {
            node.awaitStart();
        }
    }

    /// Runs shell commands on a host.
    public Finished run(int host, String commands) throws IOException {
        return Commands.run(Workplace.of(host(host)).shell(commands));
    }

    /// Waits until the peer of `h1` lists these nodes under the names that they gave themselves.
    public void awaitVerified(String... nodes) {
        eventually()
                .untilAsserted(() ->
                        assertThat(host(1).api("names?scope=mesh").findParents("hostIs"))
                                .filteredOn(it -> it.path("hostIs").asString().equals("verified"))
                                .extracting(it -> it.path("node").asString())
                                .contains(nodes));
    }

    @Override
    public void close() throws IOException {
        hosts.close();
    }
}
