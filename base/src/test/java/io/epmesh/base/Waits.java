package io.epmesh.base;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/// Timeouts for tests. They are long enough that only a hung test reaches them, even on a busy
/// machine.
public final class Waits {
    /// The timeout for all waits. Tests also use it for product timeouts that must not expire.
    public static final Duration HANG = Duration.ofMinutes(2);

    /// [#HANG] in milliseconds, for socket and thread APIs.
    public static final int HANG_MILLIS = (int) HANG.toMillis();

    /// An option for `EPMESH_JAVA_OPTIONS` that sets all overridable timeouts of a peer or command
    /// to [#HANG].
    public static final String LONG_TIMEOUTS_OPTION = "-Depmesh.test.deadlines=all=" + HANG_MILLIS;

    private static final Duration POLL = Duration.ofMillis(10);

    private Waits() {}

    /// Awaitility, bounded by [#HANG].
    public static ConditionFactory await() {
        return Awaitility.await().atMost(HANG).pollDelay(Duration.ZERO).pollInterval(POLL);
    }
}
