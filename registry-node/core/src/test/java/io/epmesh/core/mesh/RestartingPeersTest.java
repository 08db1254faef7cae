package io.epmesh.core.mesh;

import static io.epmesh.names.MeshState.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.names.MeshState;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PeerHosts.Host;
import io.epmesh.names.table.NameTable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RestartingPeersTest {
    private final MeshState mesh = new MeshState();
    private final List<Runnable> timers = new ArrayList<>();
    private int expiries;
    private final RestartingPeers peers = new RestartingPeers(timers::add, () -> expiries++);

    RestartingPeersTest() {
        mesh.describe(2, "10.0.0.2", "h2");
    }

    @Test
    void peerThatGoesDown_isRestartingUntilTheLimit() {
        assertThat(enter(Phase.ORPHANED)).containsExactly(id(2));
        timers.getFirst().run();

        assertThat(expiries).isOne();
        assertThat(enter(Phase.ORPHANED)).isEmpty();
    }

    @Test
    void limitOfAnEarlierOutage_doesNotEndTheNextOne() {
        enter(Phase.ORPHANED);
        assertThat(enter(Phase.LIVING)).isEmpty();
        enter(Phase.ORPHANED);
        timers.getFirst().run();

        assertThat(expiries).isZero();
        assertThat(enter(Phase.ORPHANED)).containsExactly(id(2));
    }

    @Test
    void memberThatWasAliveBeforeTheStart_isRestartingUntilTheLimit() {
        PeerDescription h3 = new PeerDescription(4369, "1", "", List.of("h3"), List.of("10.0.0.3"));
        peers.addRemembered(
                List.of(
                        new RememberedMember(id(3), 1, Optional.empty(), h3),
                        new RememberedMember(id(4), 1, Optional.of(Instant.EPOCH), h3),
                        new RememberedMember(id(5), 1, Optional.of(Instant.ofEpochSecond(50)), h3)),
                Instant.ofEpochSecond(60));
        assertThat(enter(Phase.LIVING)).containsExactlyInAnyOrder(id(3), id(5));

        timers.forEach(Runnable::run);
        assertThat(enter(Phase.LIVING)).isEmpty();
    }

    private List<PeerId> enter(Phase phase) {
        NameTable before = mesh.table(1);
        mesh.phase(2, phase);
        return peers.next(before, mesh.snapshot(1), mesh.changes()).stream()
                .map(Host::peer)
                .toList();
    }
}
