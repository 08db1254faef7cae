package io.epmesh.base.threads;

import java.util.concurrent.TimeUnit;

/// Computes the pauses of a [PacedTask]. Each run incurs a pause. The task may owe a second of
/// pauses, so a few runs in a row are not delayed. All times are in nanoseconds.
///
/// @param owedUntil when all pauses so far would end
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
