package io.epmesh.base.threads;

import java.util.concurrent.TimeUnit;

/// A leaky-bucket rate limiter for a [PacedTask]. Each run adds a pause to a debt that drains in
/// real time. A run is delayed only by the part of the debt above one second, so short bursts are
/// not delayed. All times are in nanoseconds.
///
/// @param owedUntil the time at which the debt will have drained
record Pacer(long owedUntil) {
    private static final long MIN_PAUSE = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long MAX_PAUSE = TimeUnit.SECONDS.toNanos(5);
    private static final long CREDIT = TimeUnit.SECONDS.toNanos(1);

    /// The pause after costly work is this many times its duration.
    private static final int PAUSE_FACTOR = 10;

    /// How long the next run must wait.
    long pause(long now) {
        return Math.max(0, owedUntil - now - CREDIT);
    }

    Pacer afterRun(long now) {
        return owing(MIN_PAUSE, now);
    }

    Pacer afterWork(long start, long now) {
        return owing(PAUSE_FACTOR * (now - start), now);
    }

    private Pacer owing(long pause, long now) {
        long owed = Math.max(0, owedUntil - now) + pause;
        return new Pacer(now + Math.min(owed, CREDIT + MAX_PAUSE));
    }
}
