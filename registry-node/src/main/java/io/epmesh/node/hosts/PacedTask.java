package io.epmesh.node.hosts;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// A task that runs soon after it is requested, but takes a bounded share of its thread. Requests
/// during the pause share one run. Thread-safe.
final class PacedTask {
    private static final long MIN_PAUSE_MILLIS = 50;
    private static final long MAX_PAUSE_MILLIS = 5_000;

    /// The pause after costly work is this many times its duration.
    private static final int PAUSE_FACTOR = 10;

    private final ScheduledExecutorService thread;
    private final Runnable task;
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private volatile long pausedUntil = System.nanoTime();

    PacedTask(ScheduledExecutorService thread, Runnable task) {
        this.thread = thread;
        this.task = task;
    }

    void request() {
        if (isScheduled.compareAndSet(false, true)) {
            long remaining = TimeUnit.NANOSECONDS.toMillis(pausedUntil - System.nanoTime());
            long pause = Math.clamp(remaining, MIN_PAUSE_MILLIS, MAX_PAUSE_MILLIS);
            var _ = thread.schedule(this::run, pause, TimeUnit.MILLISECONDS);
        }
    }

    /// Lengthens the next pause, because costly work has run from `startNanos` until now.
    void workedSince(long startNanos) {
        long now = System.nanoTime();
        pausedUntil = now + PAUSE_FACTOR * (now - startNanos);
    }

    private void run() {
        isScheduled.set(false);
        task.run();
    }
}
