package io.epmesh.chaos.scenarios.mesh;

import static io.epmesh.chaos.hosts.Mesh.PROMPT;
import static io.epmesh.chaos.hosts.Polling.eventually;
import static io.epmesh.chaos.hosts.Timing.promised;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Mesh;
import io.epmesh.chaos.hosts.SharedMesh;
import io.epmesh.chaos.hosts.Timed;
import io.epmesh.chaos.hosts.Timing;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Peers die or freeze, while their nodes live on. The simulator and `bin/chaos` test the faults of
/// the network.
final class MeshFaultsTest {
    @RegisterExtension static final SharedMesh SHARED = new SharedMesh(3);

    private static Mesh mesh() {
        return SHARED.get();
    }

    @Test
    @Timed
    void kill_ofAPeer_keepsItsLivingNodesAndWithdrawsItsDeadOnes() throws Exception {
        mesh().startNode(2, "rabbit", 9102);
        ErlangNode mortal = mesh().startNode(2, "mortal", 9103);
        eventually().untilAsserted(() -> mesh().checkLookup("rabbit@h2", OptionalInt.of(9102)));
        eventually().untilAsserted(() -> mesh().checkLookup("mortal@h2", OptionalInt.of(9103)));
        if (Timing.DECIDES) {
            eventually().untilAsserted(MeshFaultsTest::checkTimeoutsAreNotStretched);
        }

        mesh().peer(2).kill();
        for (int number : new int[] {1, 3}) {
            Host host = mesh().host(number);
            promised(PROMPT).untilAsserted(() -> checkPeerOfH2(host, "orphaned"));
            Mesh.checkLookup(host, "rabbit@h2", OptionalInt.of(9102));
            Mesh.checkState(host, "rabbit@h2", "orphaned");
        }

        mortal.kill();
        for (int number : new int[] {1, 3}) {
            Host host = mesh().host(number);
            eventually()
                    .untilAsserted(() -> Mesh.checkLookup(host, "mortal@h2", OptionalInt.empty()));
            Mesh.checkLookup(host, "rabbit@h2", OptionalInt.of(9102));
        }

        mesh().restartPeers();
        for (Host host : mesh().hosts().all()) {
            eventually().untilAsserted(() -> Mesh.checkState(host, "rabbit@h2", "up"));
            promised(PROMPT)
                    .untilAsserted(() -> Mesh.checkLookup(host, "mortal@h2", OptionalInt.empty()));
        }
        eventually().untilAsserted(mesh()::checkAllAreConverged);
    }

    /// Either h1 or h3 may be chosen to verify the dead peer's nodes, so each is blocked from a
    /// different node. A third node is blocked for both, and its withdrawal proves that
    /// verification has run.
    @Test
    void kill_ofAPeer_keepsNodesThatOnlyOneHostReaches() throws Exception {
        mesh().startNode(2, "first", 9111);
        mesh().startNode(2, "third", 9113);
        mesh().startNode(2, "neither", 9110);
        eventually().untilAsserted(() -> mesh().checkLookup("neither@h2", OptionalInt.of(9110)));
        Host lost = mesh().host(2);
        lost.dropPort(9110);
        lost.dropPortFrom(mesh().host(3), 9111);
        lost.dropPortFrom(mesh().host(1), 9113);

        mesh().peer(2).kill();

        for (int number : new int[] {1, 3}) {
            Host host = mesh().host(number);
            eventually()
                    .untilAsserted(() -> {
                        Mesh.checkLookup(host, "neither@h2", OptionalInt.empty());
                        Mesh.checkLookup(host, "first@h2", OptionalInt.of(9111));
                        Mesh.checkLookup(host, "third@h2", OptionalInt.of(9113));
                    });
        }
        lost.dropNothing();
        mesh().restartPeers();
    }

    @Test
    void freeze_ofAPeer_orphansItsNodesUntilItResumes() throws Exception {
        mesh().startNode(2, "rabbit", 9102);
        eventually().untilAsserted(() -> mesh().checkLookup("rabbit@h2", OptionalInt.of(9102)));

        mesh().peer(2).freeze();
        for (int number : new int[] {1, 3}) {
            Host host = mesh().host(number);
            eventually().untilAsserted(() -> checkPeerOfH2(host, "orphaned"));
            Mesh.checkLookup(host, "rabbit@h2", OptionalInt.of(9102));
        }

        mesh().peer(2).thaw();
        eventually().untilAsserted(mesh()::checkAllPeersAreUp);
        eventually().untilAsserted(mesh()::checkAllAreConverged);
        for (Host host : mesh().hosts().all()) {
            eventually().untilAsserted(() -> Mesh.checkState(host, "rabbit@h2", "up"));
        }
    }

    /// Asserts that failure detection uses its base timeouts. A peer starts with longer timeouts,
    /// and shortens them once other peers answer promptly.
    private static void checkTimeoutsAreNotStretched() {
        for (Host host : mesh().hosts().all()) {
            assertThat(host.get("/metrics").lines())
                    .as("metrics of %s", host)
                    .contains("epmesh_health_multiplier 1");
        }
    }

    private static void checkPeerOfH2(Host host, String state) {
        assertThat(host.api("peers").findParents("id"))
                .as("peers on %s", host)
                .filteredOn(peer -> !peer.path("state").asString().equals("up"))
                .singleElement()
                .satisfies(peer -> {
                    assertThat(peer.toString()).contains("h2");
                    assertThat(peer.path("state").asString()).isEqualTo(state);
                });
    }
}
