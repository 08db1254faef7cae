package io.epmesh.chaos.check;

import io.epmesh.chaos.history.Operation;
import io.epmesh.chaos.history.Outcome;
import java.util.List;

/// The heals after which all peers returned equal and correct dumps. After such a heal, propagation
/// delay can no longer explain a peer's stale state.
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

    /// Whether a heal both began and ended between `from` and `to`.
    boolean anyWithin(long from, long to) {
        return all.stream().anyMatch(heal -> from <= heal.start() && heal.end() <= to);
    }
}
