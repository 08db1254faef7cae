package io.epmesh.simulator;

import static io.epmesh.simulator.VirtualTime.MILLI;
import static io.epmesh.simulator.VirtualTime.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.simulator.SharedProcessor.Work;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Peers that are short of processor time, while the network works. The tests count only what an
/// operator would see: running peers that were declared dead, and dials.
@Tag("integration")
class BusyMeshTest {
    private static final int PEERS = 100;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void mesh_thatStartsAllAtOnce_declaresNobodyDeadAndDialsLittle(long seed) {
        SimulatedMesh mesh = stopped(seed, PEERS);
        share(mesh);

        for (SimulatedPeer peer : mesh.peers) {
            boot(mesh, peer);
            mesh.run(300 * MILLI);
        }
        mesh.run(90 * SECOND);

        assertThat(mesh.alarms.count()).isZero();
        assertThat(mesh.connections.dials()).isLessThan(20L * PEERS);
        assertAllKnowAll(mesh);
    }

    /// The limit on dials comes from Serf, whose agents each dial ten times a minute in this
    /// scenario.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void mesh_withPausedPeers_declaresNobodyDeadAndDialsLittle(long seed) {
        SimulatedMesh mesh = running(seed, 40);
        List<SimulatedPeer> heldUp = mesh.peers.subList(24, 40);
        long before = mesh.connections.dials();

        for (int i = 0; i < heldUp.size(); i++) {
            SimulatedPeer peer = heldUp.get(i);
            for (int round = 0; round < 8; round++) {
                long at = 15 * SECOND * round + 900 * MILLI * i;
                mesh.time.after(at, peer::freeze);
                mesh.time.after(at + 12 * SECOND, () -> peer.thaw().forEach(Runnable::run));
            }
        }
        mesh.run(150 * SECOND);

        assertThat(mesh.alarms.count()).isZero();
        assertThat(mesh.connections.dials() - before).isLessThan(2 * 10L * mesh.peers.size());
        assertAllKnowAll(mesh);
    }

    /// If every peer dialled each dead peer, and again after the handshake timed out, each would
    /// dial 21 times a minute. The limit comes from Serf, whose agents dial nine times.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void mesh_withPeersPausedUntilDeclaredDead_dialsLittleAndRecovers(long seed) {
        SimulatedMesh mesh = running(seed, 40);
        List<SimulatedPeer> heldUp = mesh.peers.subList(24, 40);
        long before = mesh.connections.dials();

        heldUp.forEach(SimulatedPeer::freeze);
        mesh.run(60 * SECOND);

        assertThat(mesh.peer(1).shown().livingOthers()).hasSize(23);
        assertThat(mesh.connections.dials() - before).isLessThan(9L * 24);

        heldUp.forEach(peer -> peer.thaw().forEach(Runnable::run));
        mesh.run(10 * SECOND);
        assertAllKnowAll(mesh);
    }

    /// At rest each peer gets two messages every 1.5 s. If peers that answer late were probed more
    /// often, the probes would take all the time of the machine forever.
    @Test
    void mesh_afterCpuOverload_returnsToLowMessageRate() {
        SimulatedMesh mesh = running(1, PEERS);
        SharedProcessor processor = share(mesh);
        processor.slowDown(40);
        mesh.run(20 * SECOND);
        assertThat(processor.waiting()).isGreaterThan(PEERS / 2);

        processor.slowDown(4);
        mesh.run(30 * SECOND);
        long before = mesh.network.traffic.messages();
        mesh.run(10 * SECOND);

        assertThat(mesh.network.traffic.messages() - before).isLessThan(3 * 10 * PEERS);
        assertThat(mesh.alarms.count()).isZero();
        assertAllKnowAll(mesh);
    }

    /// On a busy machine all answers are late, so a joining peer may learn of the others from a
    /// peer that doubts some of them. If the new peer spread those doubts, peers would suspect each
    /// other for as long as peers keep joining.
    @Test
    void mesh_thatGrowsOnABusyMachine_suspectsNobody() {
        SimulatedMesh mesh = stopped(1, PEERS);
        startCalmly(mesh, mesh.peers.subList(0, PEERS - 10));
        share(mesh).slowDown(3);

        for (SimulatedPeer peer : mesh.peers.subList(PEERS - 10, PEERS)) {
            boot(mesh, peer);
            mesh.run(4 * SECOND);
        }
        mesh.run(30 * SECOND);

        assertThat(mesh.alarms.count()).isZero();
        assertThat(mesh.peers.stream().flatMap(peer -> peer.running().stream()))
                .allMatch(replica -> replica.membershipStatistics().suspicions() == 0);
        assertAllKnowAll(mesh);
    }

    private static SimulatedMesh stopped(long seed, int peers) {
        SimulatedMesh mesh = SimulatedMesh.stopped(seed, peers);
        mesh.transport.join(mesh.peers.subList(0, 3));
        return mesh;
    }

    private static SimulatedMesh running(long seed, int peers) {
        SimulatedMesh mesh = stopped(seed, peers);
        startCalmly(mesh, mesh.peers);
        return mesh;
    }

    private static void startCalmly(SimulatedMesh mesh, List<SimulatedPeer> peers) {
        for (SimulatedPeer peer : peers) {
            mesh.start(peer);
            mesh.run(100 * MILLI);
        }
        mesh.run(40 * SECOND);
    }

    private static SharedProcessor share(SimulatedMesh mesh) {
        SharedProcessor processor = new SharedProcessor(mesh.time, 2);
        mesh.processor = Optional.of(processor);
        return processor;
    }

    private static void boot(SimulatedMesh mesh, SimulatedPeer peer) {
        mesh.work(peer, Work.START, () -> mesh.start(peer));
    }

    private static void assertAllKnowAll(SimulatedMesh mesh) {
        assertThat(mesh.peers)
                .allSatisfy(peer ->
                        assertThat(peer.shown().owners().values())
                                .hasSameSizeAs(mesh.peers)
                                .allMatch(owner -> owner.phase() == Phase.LIVING));
    }
}
