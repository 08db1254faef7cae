package io.epmesh.relay;

import java.time.Duration;

/// How data passes in one direction of a cable. Immutable.
public sealed interface Passage {
    /// Data passes at once.
    record Open() implements Passage {}

    /// Data passes later, in the order in which it was sent.
    ///
    /// @param latency 0..60 s
    /// @param jitter the longest random addition to the latency, 0..60 s
    record Delayed(Duration latency, Duration jitter) implements Passage {
        private static final Duration LONGEST = Duration.ofSeconds(60);

        public Delayed {
            check("latency", latency);
            check("jitter", jitter);
        }

        private static void check(String what, Duration value) {
            if (value.isNegative() || value.compareTo(LONGEST) > 0) {
                throw new IllegalArgumentException(
                        "%s: %s (expected: 0..%s)".formatted(what, value, LONGEST));
            }
        }
    }

    /// Nothing passes: bytes, FIN and RST are held back.
    record Stalled() implements Passage {}
}
