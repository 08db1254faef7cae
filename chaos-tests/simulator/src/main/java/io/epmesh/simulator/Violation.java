package io.epmesh.simulator;

import org.jspecify.annotations.Nullable;

/// Thrown when a replica breaks an invariant.
final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Invariant invariant;

    /// @param text a format for `values`
    @SuppressWarnings("AnnotateFormatMethod") // the annotation would add a dependency
    Violation(Invariant invariant, String text, @Nullable Object... values) {
        super(invariant + ": " + text.formatted(values));
        this.invariant = invariant;
    }

    Invariant invariant() {
        return invariant;
    }
}
