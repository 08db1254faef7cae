package io.epmesh.chaos.report;

import io.epmesh.chaos.history.Operation;
import java.util.List;

/// A time that the plots and the timeline shade.
///
/// @param kind what it is
/// @param name the kind of fault, as on the command line; empty for other bands
/// @param label the details, for a tooltip
/// @param from microseconds since the start of the run
/// @param to the same for its end
record Band(Kind kind, String name, String label, long from, long to) {
    /// Why a time is shaded.
    enum Kind {
        /// Something is broken.
        FAULT,
        /// All is healed, but the peers are not equal yet.
        HEALED
    }

    /// All bands of a run: each `fault` from its start to the heal, and each `converge` from there
    /// to equal dumps.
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
