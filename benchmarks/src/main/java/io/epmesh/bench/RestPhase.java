package io.epmesh.bench;

import java.time.Duration;

/// When the cost at rest is measured. A peer's JVM compiles code during its first minutes, so the
/// benchmarks measure an early phase and a late one.
///
/// @param delay from the moment when all programs have met until the measurement
/// @param window the length of the measurement
record RestPhase(Duration delay, Duration window) {
    /// The late phase. Its window grows with the delay, because Linux reports processor time in
    /// steps of 10 ms, and an idle program then needs several seconds for one step.
    static RestPhase late(Duration delay) {
        return new RestPhase(delay, delay.dividedBy(4));
    }

    /// Such as `20 to 32 s`.
    String label() {
        return "%d to %d s".formatted(delay.toSeconds(), delay.plus(window).toSeconds());
    }
}
