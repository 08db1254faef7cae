package io.epmesh.gossip.runtime;

import java.util.concurrent.atomic.AtomicLong;

/// Shows whether a thread makes progress. Written by that thread, read by the [Watchdog].
final class Pulse {
    /// Rises with each task (odd) and each wait (even).
    private final AtomicLong turns = new AtomicLong();

    /// The thread begins a task.
    void working() {
        turns.set((turns.get() + 1) | 1);
    }

    /// The thread has nothing to do and waits.
    void waiting() {
        if (turns.get() % 2 != 0) {
            turns.incrementAndGet();
        }
    }

    /// Number of the current task; 0 if there is none.
    long work() {
        long now = turns.get();
        return now % 2 == 0 ? 0 : now;
    }
}
