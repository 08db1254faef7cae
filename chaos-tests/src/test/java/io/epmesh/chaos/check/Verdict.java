package io.epmesh.chaos.check;

/// The verdict of a checker, best first.
public enum Verdict {
    /// The checked property holds.
    VALID,
    /// Inconclusive: the history has no operation that could have violated the property.
    UNKNOWN,
    /// The checked property was violated.
    INVALID;

    /// Returns the worse of this verdict and `other`.
    public Verdict and(Verdict other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
