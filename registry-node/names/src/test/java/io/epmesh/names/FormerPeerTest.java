package io.epmesh.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Changes;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.names.events.Event;
import io.epmesh.names.table.NameEvents;
import io.epmesh.names.table.NameTable;
import io.epmesh.names.table.PeerIncarnations;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A peer that has left publishes no description, but must still be listed by its host name.
class FormerPeerTest {
    private final MeshState mesh = new MeshState();
    private NameTable table = NameTable.empty(MeshState.id(1));

    @BeforeEach
    void meet() {
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.describe(2, "10.0.0.2", "h2");
        mesh.phase(2, Phase.ORPHANED);
        table = mesh.publish(table, 1);
    }

    @Test
    void peer_thatLeft_keepsItsHostNameUntilItIsReaped() {
        mesh.phase(2, Phase.LEFT);
        table = mesh.publish(table, 1);
        assertThat(table.description(MeshState.id(2))).isEmpty();
        assertThat(table.hostsOf(MeshState.id(2))).containsExactly("h2");

        mesh.drop(2);
        table = mesh.publish(table, 1);
        assertThat(table.hostsOf(MeshState.id(2))).isEmpty();
        assertThat(table.peers()).hasSize(1);
    }

    @Test
    void orphan_thatIsReaped_isLoggedAsLeft() {
        mesh.drop(2);
        Changes changes = mesh.changes();

        assertThat(
                        NameEvents.between(
                                table,
                                table.next(mesh.snapshot(1), changes, Set.of()),
                                changes,
                                new PeerIncarnations()))
                .extracting(Event.Draft::kind)
                .containsExactly(Event.Kind.PEER_LEFT);
    }
}
