package io.epmesh.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.gossip.StateVersion;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

class VerifierTest {
    private final Random random = new Random(7);

    @Test
    void of_sameLivePeers_allPeersChooseSameVerifier() {
        List<PeerId> living = ids(9);
        for (PeerId owner : ids(50)) {
            Optional<PeerId> chosen = Verifier.of(owner, snapshot(living, living.getFirst()));
            Collections.shuffle(living, random);
            assertThat(Verifier.of(owner, snapshot(living, living.getLast()))).isEqualTo(chosen);
        }
    }

    @Test
    void of_manyOwners_spreadsEvenlyOverLivePeers() {
        List<PeerId> living = ids(8);
        Snapshot snapshot = snapshot(living, living.getFirst());
        Map<PeerId, Integer> loads = new HashMap<>();
        for (PeerId owner : ids(800)) {
            loads.merge(Verifier.of(owner, snapshot).orElseThrow(), 1, Integer::sum);
        }

        assertThat(loads.keySet()).containsExactlyInAnyOrderElementsOf(living);
        // The mean is 100. A uniform hash would rarely fall outside 60..140, and the seed is fixed.
        assertThat(loads.values()).allMatch(load -> load >= 60 && load <= 140);
    }

    @Test
    void of_verifierRemoved_reassignsOnlyItsOwners() {
        List<PeerId> living = ids(8);
        PeerId lost = living.getFirst();
        Snapshot before = snapshot(living, lost);
        Snapshot after = snapshot(living.subList(1, 8), living.getLast());
        for (PeerId owner : ids(200)) {
            PeerId was = Verifier.of(owner, before).orElseThrow();
            PeerId now = Verifier.of(owner, after).orElseThrow();
            assertThat(now.equals(was)).isEqualTo(!was.equals(lost));
        }
    }

    @Test
    void of_noLivePeers_isEmpty() {
        assertThat(Verifier.of(ids(1).getFirst(), snapshot(List.of(), ids(1).getFirst())))
                .isEmpty();
    }

    private List<PeerId> ids(int count) {
        List<PeerId> ids = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ids.add(new PeerId(random.nextLong(), random.nextLong()));
        }
        return ids;
    }

    /// A state with these living peers, and three that are orphaned.
    private Snapshot snapshot(List<PeerId> living, PeerId self) {
        PMap<PeerId, OwnerView> owners = HashTreePMap.empty();
        for (PeerId peer : living) {
            owners = owners.plus(peer, view(peer, Phase.LIVING));
        }
        for (PeerId peer : ids(3)) {
            owners = owners.plus(peer, view(peer, Phase.ORPHANED));
        }
        return new Snapshot(self, owners, HashTreePMap.empty());
    }

    private static OwnerView view(PeerId peer, Phase phase) {
        return new OwnerView(
                peer,
                new StateVersion(1, 1),
                new Heartbeat(1, 1),
                phase,
                false,
                HashTreePMap.empty(),
                HashTreePMap.empty(),
                Bytes.EMPTY);
    }
}
