package io.epmesh.epmd.handshake;

import static io.epmesh.base.Polling.await;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Timers that end when the test says so, oldest first. Thread-safe.
public final class ManualTimers {
    private final Queue<Timer> timers = new ConcurrentLinkedQueue<>();

    private record Timer(Duration time, CompletableFuture<Void> over) {}

    public ManualTimers() {}

    /// Starts a timer.
    public CompletableFuture<?> sleep(Duration time) {
        Timer timer = new Timer(time, new CompletableFuture<>());
        timers.add(timer);
        return timer.over();
    }

    /// Waits until a timer runs, and returns its time.
    public Duration next() {
        await("a timer runs").until(() -> !timers.isEmpty());
        return timers.element().time();
    }

    /// Waits until a timer runs, and ends it.
    public void pass() {
        var _ = next();
        timers.remove().over().complete(null);
    }
}
