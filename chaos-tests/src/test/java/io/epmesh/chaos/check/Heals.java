package io.epmesh.chaos.check;

import io.epmesh.chaos.history.Operation;
import io.epmesh.chaos.history.Outcome;
import java.util.List;

/// The heals that ended with equal and right dumps on all peers. After one, no delay explains that
/// a peer still knows an earlier state.
///
/// @param all the `converge` operations that succeeded
record Heals(List<Operation> all) {
    static Heals of(List<Operation> history) {
        return new Heals(
                history.stream()
                        .filter(op -> op.function().equals("converge"))
                        .filter(op -> op.outcome() == Outcome.OK)
                        .toList());
    }

    /// Whether a heal began and ended during a time.
    boolean anyWithin(long from, long to) {
        return all.stream().anyMatch(heal -> from <= heal.start() && heal.end() <= to);
    }
}
