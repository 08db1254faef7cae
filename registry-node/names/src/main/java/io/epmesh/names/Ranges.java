package io.epmesh.names;

/// Range checks with one common error text.
public final class Ranges {
    private Ranges() {}

    public static void check(String what, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    "%s: %d (expected: %d..%d)".formatted(what, value, min, max));
        }
    }
}
