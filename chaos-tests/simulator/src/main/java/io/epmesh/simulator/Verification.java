package io.epmesh.simulator;

import static io.epmesh.simulator.VirtualTime.MILLI;
import static io.epmesh.simulator.VirtualTime.SECOND;

import io.epmesh.gossip.EntryCheckResult;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.names.Verifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.pcollections.HashTreePMap;

/// Simulates the background verification of orphaned owners' nodes. The production rule decides
/// which peer verifies; the check results are made up.
final class Verification {
    private static final long EVERY = SECOND;
    private static final List<EntryCheckResult> CHECK_RESULTS = List.of(EntryCheckResult.values());

    private final SimulatedMesh mesh;
    private final SplittableRandom random;

    Verification(SimulatedMesh mesh, SplittableRandom random) {
        this.mesh = mesh;
        this.random = random;
    }

    /// Verifies every second from now on.
    void start() {
        mesh.peers.forEach(this::verifyOrphans);
        mesh.time.after(EVERY, this::start);
    }

    private void verifyOrphans(SimulatedPeer peer) {
        if (peer.awake().isEmpty()) {
            return;
        }
        Snapshot shown = peer.shown();
        for (OwnerView owner : shown.owners().values()) {
            if (owner.phase() == Phase.ORPHANED
                    && Verifier.of(owner.id(), shown).equals(Optional.of(shown.self()))) {
                mesh.time.after(
                        random.nextLong(500 * MILLI),
                        () ->
                                mesh.verify(
                                        peer,
                                        owner.id(),
                                        owner.heartbeat(),
                                        HashTreePMap.from(checkResults(owner))));
            }
        }
    }

    /// Derives check results from the entries' hashes, so that every peer gets the same results.
    private static Map<Key, EntryCheckResult> checkResults(OwnerView owner) {
        Map<Key, EntryCheckResult> checkResults = new HashMap<>();
        owner.entries()
                .forEach((key, value) ->
                        checkResults.put(
                                key,
                                CHECK_RESULTS.get(
                                        Math.floorMod(value.hashCode(), CHECK_RESULTS.size()))));
        return checkResults;
    }
}
