package io.epmesh.gossip.stack;

import java.util.Set;
import org.jgroups.Address;

/// Limits how often a stack's discovery sources, such as an S3 bucket, are read, since cloud
/// providers charge for each request. While nothing changes or fails, nine of ten periodic reads
/// are skipped. Confined to the thread of a [SourceWatch].
final class ReviewPace {
    private static final int SKIPPED = 9;

    private Set<Address> settledView = Set.of();
    private int toSkip;

    /// Records that the last read found everything in order: this peer has joined, and every shared
    /// member list names it.
    void settled(Set<Address> view) {
        settledView = Set.copyOf(view);
        toSkip = SKIPPED;
    }

    /// Called for each periodic check. Returns whether to read the sources: if enough reads were
    /// skipped, JGroups has logged a warning, or the view has changed.
    boolean isDue(Set<Address> view, boolean hasWarning) {
        boolean isDue = toSkip == 0 || hasWarning || !view.equals(settledView);
        toSkip = isDue ? 0 : toSkip - 1;
        return isDue;
    }
}
