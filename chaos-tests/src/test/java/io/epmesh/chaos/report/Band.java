package io.epmesh.chaos.report;

import io.epmesh.chaos.history.Operation;
import java.util.List;

/// A time interval that is shaded in the plots and the timeline.
///
/// @param kind why the interval is shaded
/// @param name the kind of fault, as on the command line; empty for other bands
/// @param label the details, for a tooltip
/// @param from the start, in microseconds since the start of the run
/// @param to the end, in the same unit
record Band(Kind kind, String name, String label, long from, long to) {
    /// Why an interval is shaded.
    enum Kind {
        /// A fault is active.
        FAULT,
        /// The faults are healed, but the peers have not converged yet.
        HEALED
    }

    /// The bands of a run: one for each fault, and one from each heal until the peers converged.
    static List<Band> of(List<Operation> history) {
        return history.stream()
                .filter(op -> op.function().equals("fault") || op.function().equals("converge"))
                .map(op ->
                        op.function().equals("fault")
                                ? new Band(
                                        Kind.FAULT,
                                        op.field("kind").replace('_', '-'),
                                        op.field("what"),
                                        op.start(),
                                        op.end())
                                : new Band(
                                        Kind.HEALED,
                                        "",
                                        "cycle "
                                                + op.field("cycle")
                                                + ": healed, not converged yet",
                                        op.start(),
                                        op.end()))
                .toList();
    }
}
