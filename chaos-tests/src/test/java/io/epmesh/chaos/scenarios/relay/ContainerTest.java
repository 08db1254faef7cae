package io.epmesh.chaos.scenarios.relay;

import static io.epmesh.chaos.hosts.Polling.HANG_MILLIS;
import static io.epmesh.chaos.hosts.Polling.eventually;
import static io.epmesh.chaos.hosts.Timing.promised;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.chaos.hosts.EpmdClient;
import io.epmesh.chaos.hosts.ErlangClient;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Finished;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Mesh;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.RawCable;
import io.epmesh.chaos.hosts.SavedNodes;
import io.epmesh.chaos.hosts.Timed;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// A container without its own peer, whose unmodified nodes register with the peer of its host.
/// Here h2 is a container on h1, and h3 is another host of the mesh. What h2 sends to port 4369 on
/// its loopback is redirected to h1, as a container's network would do.
final class ContainerTest {
    private static final int PORT = 9105;

    private static void redirectEpmd(Host container, Host host) {
        container.run("sysctl", "-qw", "net.ipv4.conf.all.route_localnet=1").orFail();
        String to = "%s:4369".formatted(host.address());
        container
                .run(
                        "sh",
                        "-ec",
                        """
                        iptables -w -t nat -A OUTPUT -d 127.0.0.1 -p tcp --dport 4369 \
                                -j DNAT --to-destination %s
                        iptables -w -t nat -A POSTROUTING -d %s -j MASQUERADE
                        """
                                .formatted(to, host.address()))
                .orFail();
    }

    /// Starts the peer of a host, and redirects a container to it.
    private static Peer startPeer(Host host, Host container, String settings) throws IOException {
        redirectEpmd(container, host);
        Peer peer = Peer.start(host, settings);
        peer.awaitEpmd();
        return peer;
    }

    private static void checkAddress(Host asked, String node, String address, String source) {
        JsonNode found = asked.api("nodes/" + node);
        assertThat(found.path("address").asString()).isEqualTo(address);
        assertThat(found.path("source").asString()).isEqualTo(source);
        assertThat(found.path("hostIs").asString()).isEqualTo("verified");
    }

    @Test
    void node_ofAContainer_isAnsweredWithItsOwnAddress_andOutlivesThePeer() throws Exception {
        try (Hosts hosts = Hosts.start(3)) {
            Host h1 = hosts.host(1);
            Host container = hosts.host(2);
            Host h3 = hosts.host(3);
            Peer peer =
                    startPeer(
                            h1,
                            container,
                            "gossip-address = 10.213.77.1\n"
                                    + "epmd-allow = peers\nregister-allow = 10.213.77.2/32");
            Peer other = Peer.start(h3, "join = h1");
            other.awaitEpmd();
            try (ErlangNode node = ErlangNode.start(container, "c", PORT)) {
                assertThat(node.fullName()).isEqualTo("c@h2");
                for (Host each : List.of(h1, h3)) {
                    eventually()
                            .untilAsserted(() -> checkAddress(each, "c@h2", "10.213.77.2", "live"));
                }
                // Lookups are allowed from hosts in `register-allow` and from hosts with a peer.
                assertThat(container.epmdOf("10.213.77.1").lookup("c@h2")).hasValue(PORT);
                assertThat(h3.epmdOf("10.213.77.1").lookup("c")).hasValue(PORT);

                // The node's socket is in another namespace, so the restarted peer can verify the
                // node only by a handshake. On a busy machine that may finish after the peer's
                // startup. The second restart tests the record that the peer saves when the node
                // registers again.
                for (int start = 1; start <= 2; start++) {
                    SavedNodes.awaitFullName(h1, node);
                    peer.kill();
                    peer.restart();
                    peer.awaitEpmd();
                    assertThat(peer.log().lines())
                            .filteredOn(line -> line.contains("of 1 registrations"))
                            .hasSize(start)
                            .allMatch(line -> line.contains("dropped: []"));
                    for (Host each : List.of(h1, h3)) {
                        eventually()
                                .untilAsserted(
                                        () -> checkAddress(each, "c@h2", "10.213.77.2", "live"));
                    }
                }
            }
            eventually().untilAsserted(() -> Mesh.checkLookup(h3, "c@h2", OptionalInt.empty()));
        }
    }

    /// A firewall rule keeps the node from registering again, to simulate the kinds of nodes that
    /// never do.
    @Test
    void node_thatIsSilentAtThePeersStart_isAdoptedOnceItAnswers() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            Host h1 = hosts.host(1);
            Host container = hosts.host(2);
            Peer peer = startPeer(h1, container, "register-allow = 10.213.77.2/32");
            try (ErlangNode node = ErlangNode.start(container, "c", PORT)) {
                eventually().untilAsserted(() -> checkAddress(h1, "c@h2", "10.213.77.2", "live"));
                String since = h1.api("nodes/c@h2").path("since").asString();
                SavedNodes.awaitFullName(h1, node);
                container.signal("STOP", node.process());
                refuseEpmd("-I", container, h1);
                // Restart twice, because the peer must also persist the nodes that it has not
                // verified yet.
                for (int start = 1; start <= 2; start++) {
                    peer.kill();
                    peer.restart();
                    peer.awaitEpmd();
                    assertThat(h1.epmdOf("127.0.0.1").lookup("c")).isEmpty();
                    assertThat(peer.log().split("still checking: \\[c\\]", -1)).hasSize(start + 1);
                }

                container.signal("CONT", node.process());

                eventually()
                        .untilAsserted(() -> checkAddress(h1, "c@h2", "10.213.77.2", "adopted"));
                assertThat(h1.epmdOf("127.0.0.1").lookup("c")).hasValue(PORT);
                assertThat(h1.api("nodes/c@h2").path("since").asString()).isEqualTo(since);
                assertThat(peer.log()).contains("adopted late");
                refuseEpmd("-D", container, h1);
                eventually().untilAsserted(() -> checkAddress(h1, "c@h2", "10.213.77.2", "live"));
            }
        }
    }

    /// A node with an allow list rejects the peer's probe. Across restarts of the peer it must
    /// still keep its registration time, and no other node may take its name.
    @Test
    void node_withAnAllowList_keepsItsAge_andItsNameWhilePaused() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            Host h1 = hosts.host(1);
            Host container = hosts.host(2);
            Peer peer = startPeer(h1, container, "register-allow = 10.213.77.2/32");
            try (ErlangNode node = ErlangNode.start(container, "c", PORT)) {
                eventually().untilAsserted(() -> checkAddress(h1, "c@h2", "10.213.77.2", "live"));
                String since = h1.api("nodes/c@h2").path("since").asString();
                SavedNodes.awaitFullName(h1, node);
                assertThat(node.eval("net_kernel:allow([friend@h9]).")).isEqualTo("ok");

                for (boolean isPaused : List.of(false, true)) {
                    if (isPaused) {
                        container.signal("STOP", node.process());
                    }
                    peer.kill();
                    peer.restart();
                    peer.awaitEpmd();
                    if (isPaused) {
                        assertThatThrownBy(() -> ErlangNode.start(h1, "c", PORT).close())
                                .hasMessageContaining("in use");
                        container.signal("CONT", node.process());
                    }
                    eventually()
                            .untilAsserted(() -> checkAddress(h1, "c@h2", "10.213.77.2", "live"));
                    assertThat(h1.api("nodes/c@h2").path("since").asString()).isEqualTo(since);
                }
            }
        }
    }

    /// The relay must dial the container, not the same port on the host, where Docker would publish
    /// it. The process at the host's port has not registered that port, so TLS to it would be
    /// refused. Allowing it instead would give a container TLS access to any port of its host.
    @Test
    void tls_toAContainerWithAPublishedPort_reachesTheContainer() throws Exception {
        byte[] hello = {22, 3, 1, 0, 2, 1, 0};
        try (Hosts hosts = Hosts.start(2)) {
            Host h1 = hosts.host(1);
            Host container = hosts.host(2);
            Peer _ = startPeer(h1, container, "relay = all\nregister-allow = 10.213.77.2/32");
            try (ServerSocket _ = h1.call(() -> new ServerSocket(PORT));
                    ServerSocket node = container.call(() -> new ServerSocket(PORT));
                    Socket _ = container.call(() -> EpmdClient.register("c", PORT)).socket();
                    Socket source =
                            h1.call(() ->
                                    RawCable.dial(
                                            h1.address(),
                                            EpmdClient.lookup(h1.address(), "c").port()))) {
                source.getOutputStream().write(hello);
                node.setSoTimeout(HANG_MILLIS);
                // The peer connects too, to ask for the node's name.
                eventually()
                        .untilAsserted(() ->
                                assertThat(
                                                container.call(() -> {
                                                    try (Socket accepted = node.accept()) {
                                                        return accepted.getInputStream()
                                                                .readNBytes(hello.length);
                                                    }
                                                }))
                                        .isEqualTo(hello));
            }
        }
    }

    private static void refuseEpmd(String addOrDelete, Host container, Host host) {
        container
                .run(
                        ("iptables -w %s OUTPUT -d %s -p tcp --dport 4369 -j REJECT"
                                        + " --reject-with tcp-reset")
                                .formatted(addOrDelete, host.address())
                                .split(" "))
                .orFail();
    }

    /// Covers both an idle and a busy connection: the peer sends nothing to an ordinary node, but
    /// pushes every change to a node that uses the Erlang client.
    @Test
    @Timed
    void node_ofAContainerThatVanishes_isWithdrawnWithinHalfAMinute() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            Host h1 = hosts.host(1);
            Host container = hosts.host(2);
            Peer _ = startPeer(h1, container, "register-allow = 10.213.77.0/24");
            String ebin = ErlangClient.install(container.directory().resolve("lib")).toString();
            String[] client = {"-pa", ebin, "-epmd_module", "epmesh_epmd"};
            try (ErlangNode _ = ErlangNode.start(container, "c", PORT);
                    ErlangNode _ = ErlangNode.start(container, "d", PORT + 1, client)) {
                assertThat(h1.epmdOf("127.0.0.1").lookup("c")).hasValue(PORT);
                eventually().untilAsserted(() -> checkAddress(h1, "d@h2", "10.213.77.2", "live"));
                h1.dropFrom(container);
                try (ErlangNode _ = ErlangNode.start(h1, "news", PORT)) {
                    promised(Duration.ofSeconds(40))
                            .untilAsserted(() -> {
                                assertThat(h1.epmdOf("127.0.0.1").lookup("c")).isEmpty();
                                assertThat(h1.epmdOf("127.0.0.1").lookup("d")).isEmpty();
                            });
                }
            }
        }
    }

    @Test
    void container_notAllowed_isRefused_andTheLogNamesTheSetting() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            Host h1 = hosts.host(1);
            Host container = hosts.host(2);
            Peer peer = startPeer(h1, container, "epmd-allow = local");

            Finished refused =
                    container.run(
                            "erl",
                            "-noshell",
                            "-start_epmd",
                            "false",
                            "-sname",
                            "c",
                            "-s",
                            "init",
                            "stop");
            assertThat(refused.exit()).as("%s", refused).isNotZero();
            assertThat(peer.log())
                    .contains("refused a lookup from 10.213.77.2 ")
                    .contains("epmd-allow");
            assertThat(h1.epmdOf("127.0.0.1").names()).isEmpty();
        }
    }
}
