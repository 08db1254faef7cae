package io.epmesh.chaos.scenarios.epmd;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static io.epmesh.chaos.hosts.Timing.promised;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Mesh;
import io.epmesh.chaos.hosts.NodeKind;
import io.epmesh.chaos.hosts.NodeKind.Running;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.SavedNodes;
import io.epmesh.chaos.hosts.Timed;
import java.time.Duration;
import java.util.Locale;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Nodes of all available kinds and releases: registration, look-ups in both directions, a restart
/// of the peer, and the node's end.
final class NodeKindsTest {
    /// The time limit for a peer to notice the death of a node that it adopted after a restart. It
    /// checks such nodes every three seconds.
    private static final Duration NOTICED = Duration.ofSeconds(5);

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static Hosts hosts;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static Host host;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static Peer peer;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static ErlangNode other;

    @BeforeAll
    static void start() throws Exception {
        hosts = Hosts.start(1);
        host = hosts.host(1);
        peer = Peer.first(host);
        peer.awaitEpmd();
        other = ErlangNode.start(host, "other", 9300);
    }

    @AfterAll
    static void close() throws Exception {
        if (hosts != null) {
            hosts.keepLogs("NodeKindsTest");
            hosts.close();
        }
    }

    @ParameterizedTest
    @Timed
    @EnumSource
    void node_isKnownAsLongAsItLives(NodeKind kind) throws Exception {
        String name = "as" + kind.name().toLowerCase(Locale.ROOT);
        try (Running node = kind.start(host, name, other)) {
            assertThat(node.fullName()).isEqualTo(name + "@h1");
            eventually().untilAsserted(() -> checkSource(node.fullName(), "live"));
            checkAnswered(name, node);
            assertThat(other.eval("net_kernel:hidden_connect_node('" + name + "@h1')."))
                    .isEqualTo("true");

            SavedNodes.await(host, name);
            peer.kill();
            peer.restart();
            peer.awaitEpmd();

            checkAnswered(name, node);
            eventually().untilAsserted(() -> checkSource(other.fullName(), "live"));
            if (kind.registersAgain()) {
                eventually().untilAsserted(() -> checkSource(node.fullName(), "live"));
            } else {
                checkSource(node.fullName(), "adopted");
            }
            checkAnswered(name, node);

            node.kill();

            promised(kind.registersAgain() ? Mesh.PROMPT : NOTICED)
                    .untilAsserted(() -> Mesh.checkLookup(host, name, OptionalInt.empty()));
        }
    }

    private static void checkAnswered(String name, Running node) {
        Mesh.checkLookup(host, name, OptionalInt.of(node.port()));
        Mesh.checkLookup(host, node.fullName(), OptionalInt.of(node.port()));
        assertThat(host.epmdOf("127.0.0.1").names())
                .contains("name " + name + " at port " + node.port());
    }

    private static void checkSource(String fullName, String source) {
        assertThat(host.api("names?scope=local").findParents("node"))
                .filteredOn(name -> name.path("node").asString().equals(fullName))
                .singleElement()
                .satisfies(name -> assertThat(name.path("source").asString()).isEqualTo(source));
    }
}
