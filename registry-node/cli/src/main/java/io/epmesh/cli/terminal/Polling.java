package io.epmesh.cli.terminal;

import java.time.Duration;

/// Paces a command that polls its peer until a deadline.
public final class Polling {
    private static final Duration PAUSE = Duration.ofMillis(100);

    /// The minimum timeout of an attempt. It lets the last attempt get an answer, so that the error
    /// can name a reason.
    private static final Duration LAST_ATTEMPT = Duration.ofSeconds(1);

    private final Timing timing;
    private final long deadline;

    public Polling(Duration timeout, Timing timing) {
        this.timing = timing;
        deadline = timing.nanoTime().getAsLong() + timeout.toNanos();
    }

    /// How long the next attempt may take.
    public Duration remaining() {
        long left = deadline - timing.nanoTime().getAsLong();
        Duration minimum = timing.deadlines().of("session", LAST_ATTEMPT);
        return Duration.ofNanos(Math.max(left, minimum.toNanos()));
    }

    /// Waits for the next attempt. Returns false if the time is up.
    public boolean pause() {
        long left = deadline - timing.nanoTime().getAsLong();
        timing.sleep().accept(Math.min(left, PAUSE.toNanos()));
        return left > 0;
    }
}
