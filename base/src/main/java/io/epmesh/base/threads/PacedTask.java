package io.epmesh.base.threads;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// A task that runs soon after it is requested, but takes a bounded share of its thread. Each run
/// incurs a pause. The task may owe a second of pauses, so a few runs in a row are not delayed.
/// Requests during a pause share one run. Any thread may request; the task's thread owns the debt.
public final class PacedTask {
    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long CREDIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The pause after costly work is this many times its duration.
    private static final int PAUSE_FACTOR = 10;

    private final ScheduledExecutorService thread;
    private final Runnable task;
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    /// When all pauses so far would end, in [System#nanoTime].
    private volatile long owedUntil = System.nanoTime();

    public PacedTask(ScheduledExecutorService thread, Runnable task) {
        this.thread = thread;
        this.task = task;
    }

    public void request() {
        if (isScheduled.compareAndSet(false, true)) {
            long pause = owedUntil - System.nanoTime() - CREDIT_NANOS;
            var _ = thread.schedule(this::run, pause, TimeUnit.NANOSECONDS);
        }
    }

    /// Lengthens the next pause, because costly work has run from `startNanos` until now.
    public void workedSince(long startNanos) {
        owe(PAUSE_FACTOR * (System.nanoTime() - startNanos));
    }

    private void owe(long nanos) {
        long now = System.nanoTime();
        long owed = Math.max(0, owedUntil - now) + nanos;
        owedUntil = now + Math.min(owed, CREDIT_NANOS + MAX_PAUSE_NANOS);
    }

    private void run() {
        owe(MIN_PAUSE_NANOS);
        isScheduled.set(false);
        task.run();
    }
}
