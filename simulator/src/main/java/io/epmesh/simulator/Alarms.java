package io.epmesh.simulator;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.gossip.entries.Publication;
import java.util.function.Predicate;

/// Notes which running peers another one has taken for gone.
final class Alarms {
    private final Predicate<PeerId> isRunning;
    private int count;

    Alarms(Predicate<PeerId> isRunning) {
        this.isRunning = isRunning;
    }

    /// A peer shows something else than `before`.
    void published(Snapshot before, Publication publication) {
        for (PeerId id : publication.changes().owners()) {
            if (isLiving(before, id)
                    && !isLiving(publication.snapshot(), id)
                    && isRunning.test(id)) {
                count++;
            }
        }
    }

    private static boolean isLiving(Snapshot snapshot, PeerId id) {
        OwnerView owner = snapshot.owners().get(id);
        return owner != null && owner.phase() == Phase.LIVING;
    }

    int count() {
        return count;
    }
}
