package io.epmesh.base;

import org.awaitility.core.ConditionFactory;

/// Named waits, bounded by [Waits#HANG].
public final class Polling {
    private Polling() {}

    /// Starts a named wait. It polls in the caller's thread, and does not replace the handler for
    /// uncaught exceptions, which the code under test may use.
    public static ConditionFactory await(String what) {
        return Waits.await().alias(what).pollInSameThread().dontCatchUncaughtExceptions();
    }
}
