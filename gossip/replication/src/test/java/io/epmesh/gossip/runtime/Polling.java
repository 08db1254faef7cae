package io.epmesh.gossip.runtime;

import io.epmesh.base.Waits;
import java.time.Duration;
import org.awaitility.core.ConditionFactory;

/// Our settings of Awaitility.
final class Polling {
    private Polling() {}

    /// Checks each millisecond. It stays in the caller's thread, and leaves the handler of uncaught
    /// exceptions to the code under test.
    static ConditionFactory await(String what) {
        return Waits.await()
                .alias(what)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollInterval(Duration.ofMillis(1));
    }
}
