package io.epmesh.simulator;

import static io.epmesh.simulator.VirtualTime.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class JoinTest {
    private static final int PEERS = 100;

    private final SimulatedMesh mesh = SimulatedMesh.toMeasure(1, PEERS);

    /// The update that announces a new peer includes its entries, so nobody has to pull them.
    @Test
    void peer_thatJoins_causesFewPulls() {
        SimulatedPeer late = mesh.peers.getLast();
        late.end();
        late.disk = new SimulatedDisk();
        mesh.run(30 * SECOND);
        long before = pulls();
        mesh.start(late);
        mesh.run(10 * SECOND);
        assertThat(mesh.peers)
                .allSatisfy(
                        peer -> assertThat(peer.shown().owners()).containsKey(late.shown().self()));
        assertThat(pulls() - before).isLessThan(PEERS / 10);
    }

    private long pulls() {
        return mesh.network.traffic.hits().getOrDefault("sent OwnersPull", 0L);
    }

    @Test
    void peer_thatStartsAfterAnotherLeft_knowsItsHostName() {
        SimulatedMesh mesh = new SimulatedMesh(1, 3);
        SimulatedPeer gone = mesh.peer(1);
        SimulatedPeer late = mesh.peer(3);
        mesh.crash(late);
        mesh.own(gone, Users.description(gone));
        mesh.run(3 * VirtualTime.SECOND);
        mesh.leave(gone);
        mesh.crash(gone);
        mesh.run(VirtualTime.SECOND);

        mesh.start(late);
        mesh.run(3 * VirtualTime.SECOND);

        assertThat(late.observer().table().hostsOf(gone.id())).startsWith("h1");
    }
}
