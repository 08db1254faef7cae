package io.epmesh.chaos.scenarios.commands;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Mesh;
import io.epmesh.chaos.hosts.Peer;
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
        StringBuilder names = new StringBuilder("127.0.0.1 localhost\nfd00::2 six\n");
        for (Host host : hosts.all()) {
            names.append("%s %s\n".formatted(host.address(), namesOf(host, "", " ")));
            names.append("%s %s\n".formatted(ipv6(host), namesOf(host, "-six", " ")));
        }
        for (Host host : hosts.all()) {
            hosts.write(host, "hosts", names.toString());
            host.run("ip", "address", "add", ipv6(host) + "/64", "dev", "eth0", "nodad").orFail();
        }
        Path key = here().directory().resolve("key");
        here().epmesh("keys", "new", key.toString()).orFail();
        List.of(startPeer(here(), key, "all"), startPeer(there(), key, "off"))
                .forEach(Peer::awaitEpmd);
    }

    private Peer startPeer(Host host, Path key, String relay) throws IOException {
        String names = namesOf(host, "", ",") + "," + namesOf(host, "-six", ",");
        return Peer.withKey(
                host,
                key,
                hosts.all(),
                "node-tls = true",
                "relay = " + relay,
                "host-name = " + names);
    }

    private static String namesOf(Host host, String suffix, String separator) {
        String label = host.name() + suffix;
        return String.join(separator, label, label + ".example", label + ".example.");
    }

    static String ipv6(Host host) {
        return "fd00::" + host.name().substring(1);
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
        eventually().untilAsserted(() -> Mesh.checkState(here(), fullName, "up"));
        return node;
    }

    /// Like [#node], but the node uses TLS with its host's certificate.
    ErlangNode tlsNode(String fullName) throws Exception {
        return node(fullName, "-proto_dist", "inet_tls", "-ssl_dist_optfile", tlsOptions(there()));
    }

    /// Waits for a host's file for `-ssl_dist_optfile`.
    static String tlsOptions(Host host) {
        Path options = host.directory().resolve("data/tls/ssl_dist.conf");
        eventually().untilAsserted(() -> assertThat(options).exists());
        return options.toString();
    }

    /// Writes a world-readable cookie file. Its name has special characters, to test shell quoting.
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
