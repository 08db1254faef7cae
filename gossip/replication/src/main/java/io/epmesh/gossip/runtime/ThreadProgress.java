package io.epmesh.gossip.runtime;

import java.util.concurrent.atomic.AtomicLong;

/// Shows whether a thread makes progress. Written by that thread, read by the [Watchdog].
final class ThreadProgress {
    /// Rises at the start of each task and of each wait. It is odd during a task, and even during a
    /// wait.
    private final AtomicLong counter = new AtomicLong();

    void working() {
        counter.set((counter.get() + 1) | 1);
    }

    void waiting() {
        if (counter.get() % 2 != 0) {
            counter.incrementAndGet();
        }
    }

    /// Number of the current task; 0 if there is none.
    long currentTask() {
        long now = counter.get();
        return now % 2 == 0 ? 0 : now;
    }
}
