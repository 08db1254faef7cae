package io.epmesh.cli;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// Paces a command that polls its peer until a deadline.
final class Polling {
    private static final Duration PAUSE = Duration.ofMillis(100);

    /// Gives the last attempt time for an answer, so that the error can name a reason.
    private static final Duration LAST_ATTEMPT = Duration.ofSeconds(1);

    private final long deadline;

    Polling(Duration timeout) {
        deadline = System.nanoTime() + timeout.toNanos();
    }

    /// How long the next attempt may take.
    Duration remaining() {
        return Duration.ofNanos(Math.max(deadline - System.nanoTime(), LAST_ATTEMPT.toNanos()));
    }

    /// Waits for the next attempt. Returns false if the time is up.
    boolean pause() {
        long left = deadline - System.nanoTime();
        LockSupport.parkNanos(Math.min(left, PAUSE.toNanos()));
        return left > 0;
    }
}
