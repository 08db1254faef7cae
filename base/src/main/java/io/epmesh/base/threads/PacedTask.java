package io.epmesh.base.threads;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// A rate-limited task: it runs soon after it is requested, but uses a bounded share of its
/// thread's time. Requests that arrive while a run is pending are coalesced. Any thread may call
/// `request`; only the task's thread may update `pacer`.
public final class PacedTask {
    private final ScheduledExecutorService thread;
    private final Runnable task;
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private volatile Pacer pacer = new Pacer(System.nanoTime());

    public PacedTask(ScheduledExecutorService thread, Runnable task) {
        this.thread = thread;
        this.task = task;
    }

    public void request() {
        if (isScheduled.compareAndSet(false, true)) {
            var _ =
                    thread.schedule(
                            this::run, pacer.pause(System.nanoTime()), TimeUnit.NANOSECONDS);
        }
    }

    /// {@return whether a requested run has not begun yet}
    public boolean isPending() {
        return isScheduled.get();
    }

    /// Lengthens the next pause, because costly work has run from `startNanos` until now.
    public void workedSince(long startNanos) {
        pacer = pacer.afterWork(startNanos, System.nanoTime());
    }

    private void run() {
        pacer = pacer.afterRun(System.nanoTime());
        isScheduled.set(false);
        task.run();
    }
}
