package io.epmesh.gossip.transport;

import java.time.Duration;
import java.util.concurrent.Callable;

/// Measures something that takes only a moment, unless it is held up every time.
public final class Moment {
    private static final int TRIES = 8;

    private Moment() {}

    /// Returns the shortest of several tries, and stops at the first that is short enough. So a
    /// test does not fail because the machine is busy for a while.
    public static Duration shortest(Duration enough, Callable<Duration> attempt) throws Exception {
        Duration shortest = attempt.call();
        for (int i = 1; i < TRIES && shortest.compareTo(enough) >= 0; i++) {
            Duration next = attempt.call();
            shortest = next.compareTo(shortest) < 0 ? next : shortest;
        }
        return shortest;
    }

    public static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }
}
