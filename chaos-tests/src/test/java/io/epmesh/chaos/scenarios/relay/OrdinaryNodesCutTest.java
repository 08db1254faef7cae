package io.epmesh.chaos.scenarios.relay;

import static io.epmesh.chaos.hosts.Polling.HANG;
import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Ticks;
import io.epmesh.chaos.hosts.Timed;
import io.epmesh.chaos.hosts.Timing;
import io.epmesh.testkit.Cut;
import io.epmesh.testkit.Remark;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Cuts between ordinary nodes on two hosts, which dial each other as always. Only the peers are
/// configured, with `relay = all`.
final class OrdinaryNodesCutTest {

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static Hosts hosts;

    private static final List<Peer> PEERS = new ArrayList<>();
    private static final List<ErlangNode> NODES = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        hosts = Hosts.start(2);
        Path key = hosts.host(1).directory().resolve("key");
        hosts.host(1).epmesh("keys", "new", key.toString()).orFail();
        for (Host host : hosts.all()) {
            PEERS.add(
                    Peer.withKey(
                            host, key, hosts.all(), "relay = all", "cable-ports = 29000-29009"));
        }
        PEERS.forEach(Peer::awaitEpmd);
        for (Host host : hosts.all()) {
            // Open only the peer's ports, so that the nodes' distribution ports cannot be reached
            // directly.
            host.acceptOnly("4369", "4370", "4372", "29000:29009");
            for (String name : List.of("a", "b")) {
                int port = 9100 + NODES.size();
                NODES.add(
                        ErlangNode.start(
                                host,
                                name,
                                port,
                                "-kernel",
                                "net_ticktime",
                                Ticks.SHORT,
                                // otherwise Erlang itself disconnects others once one pair is cut
                                "prevent_overlapping_partitions",
                                "false"));
            }
        }
    }

    @AfterAll
    static void close() throws Exception {
        if (hosts != null) {
            hosts.keepLogs("OrdinaryNodesCutTest");
            hosts.close();
        }
    }

    @Test
    @Timed
    void cut_disconnectsOnlyThatPair_untilItExpires() throws Exception {
        ErlangNode a1 = NODES.get(0);
        ErlangNode b1 = NODES.get(1);
        for (String other : List.of("a@h2", "b@h2")) {
            assertThat(a1.reaches(other)).isTrue();
            assertThat(b1.reaches(other)).isTrue();
        }
        eventually().untilAsserted(() -> checkCables("a@h1 a@h2", "b@h1 a@h2"));

        hosts.host(2).epmesh("cut", "a@h1", "a@h2", "--for", "1h").orFailUnlessLate();

        eventually()
                .untilAsserted(() -> {
                    Ticks.passWhereStalled(hosts.all(), NODES);
                    assertThat(connected(a1)).doesNotContain("a@h2");
                });
        assertThat(connected(a1)).contains("b@h2");
        assertThat(connected(b1)).contains("a@h2");

        // This rule replaces the first one. The exit code is ignored, because it depends on whether
        // the broken cable still exists.
        assertThat(hosts.host(2).epmesh("cut", "a@h1", "a@h2", "--for", "1s").out())
                .containsPattern("^cut .* for 1s\n");
        eventually().untilAsserted(() -> assertThat(a1.reaches("a@h2")).isTrue());
    }

    /// The cables end with their peer, but the nodes keep running.
    @Test
    void peerIsKilledAndStarted_nodesConnectAgain() throws Exception {
        ErlangNode b1 = NODES.get(1);
        assertThat(b1.reaches("b@h2")).isTrue();
        Peer peer = PEERS.get(1);
        peer.kill();
        eventually().untilAsserted(() -> assertThat(connected(b1)).doesNotContain("b@h2"));
        peer.restart();
        peer.awaitEpmd();
        eventually().untilAsserted(() -> assertThat(b1.reaches("b@h2")).isTrue());
        eventually().untilAsserted(() -> checkCables("b@h1 b@h2"));
    }

    @Test
    @Timed
    void cut_appliesToLongNames() throws Exception {
        checkCut("l@" + hosts.host(1).address(), "l@" + hosts.host(2).address());
    }

    @Test
    void cut_appliesToNodesOverIpv6() throws Exception {
        StringBuilder names = new StringBuilder();
        for (int number = 1; number <= 2; number++) {
            String address = "fd00:213:77::" + number;
            hosts.host(number)
                    .run("ip", "address", "add", address + "/64", "dev", "eth0", "nodad")
                    .orFail();
            names.append(address + " h" + number + "\\n");
        }
        for (Host host : hosts.all()) {
            host.run("sh", "-c", "printf '%s' >>/etc/hosts".formatted(names)).orFail();
        }
        checkCut("s@h1", "s@h2", "-proto_dist", "inet6_tcp");
    }

    /// With TLS the relay cannot read the caller's name, so the peer of the caller's host supplies
    /// it.
    @Test
    void cut_appliesToNodesWithTls() throws Exception {
        assumeTrue(Commands.run("openssl", "version").exit() == 0, "openssl is not installed");
        Path directory = hosts.host(1).directory();
        Path both = directory.resolve("node.pem");
        Commands.run(
                        "sh",
                        "-c",
                        "openssl req -x509 -nodes -newkey rsa:2048 -days 30 -subj /CN=nodes"
                                + " -keyout '%1$s' -out '%1$s.crt' && cat '%1$s.crt' >>'%1$s'"
                                        .formatted(both))
                .orFail();
        String options = "[{certfile,\"%s\"},{verify,verify_none}]".formatted(both);
        Path file =
                Files.writeString(
                        directory.resolve("tls.conf"),
                        "[{server,%1$s},{client,%1$s}].".formatted(options));
        checkCut("t@h1", "t@h2", "-proto_dist", "inet_tls", "-ssl_dist_optfile", "" + file);
    }

    /// Cuts a node on h1 off from one on h2, and fixes it.
    private static void checkCut(String one, String other, String... flags) throws Exception {
        try (ErlangNode node = ErlangNode.start(hosts.host(1), one, 9201, flags);
                ErlangNode _ = ErlangNode.start(hosts.host(2), other, 9202, flags)) {
            assertThat(node.reaches(other)).isTrue();
            assertThat(call(node, other, HANG)).isEqualTo("undefined");

            try (Cut cut = hosts.host(2).handle().cut(one, other)) {
                // Only h2's relay carries the cable, so a late confirmation from h1 is harmless.
                assertThat(cut.missed())
                        .allMatch(it ->
                                !Timing.DECIDES
                                        && it.equals(new Remark(Remark.Kind.SILENT, "h1", "")));
                assertThat(call(node, other, Duration.ofSeconds(1))).isEqualTo("{badrpc,timeout}");
            }
            assertThat(call(node, other, HANG)).isEqualTo("undefined");
        }
    }

    private static String call(ErlangNode node, String other, Duration timeout) throws Exception {
        return node.eval(
                "rpc:call('%s', erlang, whereis, [no_such_name], %d)."
                        .formatted(other, timeout.toMillis()));
    }

    private static void checkCables(String... expected) {
        assertThat(hosts.host(1).api("cables").findParents("source"))
                .extracting(cable ->
                        cable.path("source").asString() + " " + cable.path("target").asString())
                .contains(expected);
    }

    private static String connected(ErlangNode node) throws Exception {
        return node.eval("nodes().");
    }
}
