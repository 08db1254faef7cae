package io.epmesh.simulator;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.gossip.entries.Publication;
import java.util.function.Predicate;

/// Counts false alarms: the times that a peer stops showing a running peer as living.
final class Alarms {
    private final Predicate<PeerId> isRunning;
    private int count;

    Alarms(Predicate<PeerId> isRunning) {
        this.isRunning = isRunning;
    }

    /// Called when a peer publishes a new snapshot, which replaces `before`.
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
