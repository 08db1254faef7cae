package io.epmesh.node;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/// Our settings of Awaitility.
public final class Polling {
    private Polling() {}

    /// Checks at once, then each millisecond for a minute. It stays in the caller's thread, and
    /// leaves the handler of uncaught exceptions to the code under test.
    public static ConditionFactory await(String what) {
        return Awaitility.await(what)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofMinutes(1));
    }
}
