package io.epmesh.core.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Changes;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.gossip.StateVersion;
import io.epmesh.gossip.discovery.AddressBook;
import io.epmesh.names.PeerDescription;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;

class AddressUpdatesTest {
    private static final PeerId SELF = new PeerId(0, 1);
    private static final PeerId OTHER = new PeerId(0, 2);
    private static final Bytes DESCRIPTION =
            new PeerDescription(4369, "1", "10.0.0.2:4370", List.of("h2"), List.of("10.0.0.2"))
                    .encode();

    private final AddressBook book = new AddressBook(SELF, () -> 0, new SplittableRandom(1));
    private final AddressUpdates updates = new AddressUpdates();

    @BeforeEach
    void meet() {
        publish(Phase.LIVING, Phase.LIVING);
        assertThat(book.met()).hasSize(1);
    }

    @Test
    void peerThatLeaves_isDropped() {
        publish(Phase.LIVING, Phase.LEFT);
        assertThat(book.met()).isEmpty();
    }

    @Test
    void peerThatLeaves_whileThisOneDoes_isKept() {
        publish(Phase.LEFT, Phase.LEFT);
        assertThat(book.met()).hasSize(1);
    }

    /// Both sides of a partition may forget each other, and must still merge.
    @Test
    void forgottenPeer_isKept_untilTheMeshPurgesIt() {
        publish(Phase.LIVING, Phase.ORPHANED);
        publish(Phase.LIVING, Phase.LEFT);
        assertThat(book.met()).hasSize(1);

        publish(Map.of(SELF, owner(SELF, Phase.LIVING)));
        assertThat(book.met()).isEmpty();
    }

    private void publish(Phase self, Phase other) {
        publish(Map.of(SELF, owner(SELF, self), OTHER, owner(OTHER, other)));
    }

    private void publish(Map<PeerId, OwnerView> owners) {
        updates.update(
                new Snapshot(SELF, HashTreePMap.from(owners), HashTreePMap.empty()),
                new Changes(Map.of(OTHER, Set.of(PeerDescription.KEY)), Set.of(OTHER), Set.of()),
                book);
    }

    private static OwnerView owner(PeerId id, Phase phase) {
        return new OwnerView(
                id,
                new StateVersion(1, 1),
                new Heartbeat(1, 1),
                phase,
                false,
                phase == Phase.LEFT
                        ? HashTreePMap.empty()
                        : HashTreePMap.singleton(PeerDescription.KEY, DESCRIPTION),
                HashTreePMap.empty(),
                DESCRIPTION);
    }
}
