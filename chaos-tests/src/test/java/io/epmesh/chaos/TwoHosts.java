package io.epmesh.chaos;

import static io.epmesh.chaos.Mesh.SETTLED;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Two hosts whose peers have a key and certificates for nodes. Commands run on the first, which
/// has a relay, and nodes on the second. No name server is reachable.
final class TwoHosts implements AutoCloseable {
    private final Hosts hosts;
    private int nextPort = 9100;

    private TwoHosts(Hosts hosts) {
        this.hosts = hosts;
    }

    static TwoHosts start() throws IOException {
        TwoHosts two = new TwoHosts(Hosts.start(2));
        try {
            two.startPeers();
            return two;
        } catch (IOException | RuntimeException | AssertionError e) {
            two.close();
            throw e;
        }
    }

    private void startPeers() throws IOException {
        hosts.forgetNames();
        String names =
                "127.0.0.1 localhost\n%s h1\n%s h2\nfd00::2 six\n"
                        .formatted(here().address(), there().address());
        for (Host host : hosts.all()) {
            hosts.write(host, "hosts", names);
            String address = "fd00::%s/64".formatted(host.name().substring(1));
            host.run("ip", "address", "add", address, "dev", "eth0", "nodad").orFail();
        }
        Path key = here().directory().resolve("key");
        here().epmesh("keys", "new", key.toString()).orFail();
        List.of(
                        Peer.withKey(here(), key, hosts.all(), "node-tls = true", "relay = all"),
                        Peer.withKey(there(), key, hosts.all(), "node-tls = true"))
                .forEach(Peer::awaitEpmd);
    }

    Host here() {
        return hosts.host(1);
    }

    Host there() {
        return hosts.host(2);
    }

    /// Starts a node with the cookie `chaos` on the second host, and waits until the first knows
    /// it.
    ErlangNode node(String fullName, String... flags) throws Exception {
        ErlangNode node = ErlangNode.start(there(), fullName, nextPort++, flags);
        Await.within(SETTLED, () -> Mesh.checkState(here(), fullName, "up"));
        return node;
    }

    /// The same with the certificate of its host.
    ErlangNode tlsNode(String fullName) throws Exception {
        Path options = there().directory().resolve("data/tls/ssl_dist.conf");
        Await.within(SETTLED, () -> assertThat(options).exists());
        return node(fullName, "-proto_dist", "inet_tls", "-ssl_dist_optfile", options.toString());
    }

    /// Writes a file that all users may read, whose name needs quotes.
    Path cookieFile(String cookie) throws IOException {
        Path file = Files.createTempFile(here().directory(), "it's a $cookie ", "");
        Commands.run("chmod", "644", file.toString()).orFail();
        return Files.writeString(file, cookie + "\n");
    }

    @Override
    public void close() throws IOException {
        hosts.close();
    }
}
