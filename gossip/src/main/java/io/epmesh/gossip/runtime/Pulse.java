package io.epmesh.gossip.runtime;

import java.util.concurrent.atomic.AtomicLong;

/// Shows whether a thread makes progress. Written by that thread, read by the [Watchdog].
final class Pulse {
    /// Rises with each change between waiting (even) and working (odd).
    private final AtomicLong turns = new AtomicLong();

    /// The thread begins to work.
    void working() {
        if (turns.get() % 2 == 0) {
            turns.incrementAndGet();
        }
    }

    /// The thread has nothing to do and waits.
    void waiting() {
        if (turns.get() % 2 != 0) {
            turns.incrementAndGet();
        }
    }

    /// Number of the current stretch of work; 0 if there is none.
    long work() {
        long now = turns.get();
        return now % 2 == 0 ? 0 : now;
    }
}
