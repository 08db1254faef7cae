package io.epmesh.addon.relay;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.atomic.AtomicLong;

/// Logs one kind of event that clients can cause at will, at most once a second. A line says how
/// many were left out before it. Thread-safe.
final class LimitedLog {
    private static final long INTERVAL_NANOS = 1_000_000_000;

    private final Logger logger;
    private final Level level;
    private final AtomicLong nextAt = new AtomicLong(System.nanoTime());
    private final AtomicLong skipped = new AtomicLong();

    LimitedLog(Logger logger, Level level) {
        this.logger = logger;
        this.level = level;
    }

    void log(String text) {
        long now = System.nanoTime();
        long next = nextAt.get();
        if (now - next < 0 || !nextAt.compareAndSet(next, now + INTERVAL_NANOS)) {
            skipped.incrementAndGet();
            return;
        }
        long count = skipped.getAndSet(0);
        logger.log(level, count == 0 ? text : text + " (" + count + " more were not logged)");
    }
}
