package io.epmesh.gossip.stack;

import java.util.Set;
import org.jgroups.Address;

/// Skips most reviews of a stack's sources while all is well, since clouds charge for each request.
/// Confined to the thread of a [SourceWatch].
final class ReviewPace {
    private static final int SKIPPED = 9;

    private Set<Address> settledView = Set.of();
    private int toSkip;

    /// Records that a review has found this peer joined, and in all of its lists.
    void settled(Set<Address> view) {
        settledView = Set.copyOf(view);
        toSkip = SKIPPED;
    }

    /// Counts one turn of the watch, and returns whether it must read the sources.
    boolean isDue(Set<Address> view, boolean hasComplaint) {
        boolean isDue = toSkip == 0 || hasComplaint || !view.equals(settledView);
        toSkip = isDue ? 0 : toSkip - 1;
        return isDue;
    }
}
