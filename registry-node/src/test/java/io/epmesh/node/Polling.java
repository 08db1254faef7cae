package io.epmesh.node;

import io.epmesh.base.Waits;
import org.awaitility.core.ConditionFactory;

/// Named waits, bounded by [Waits#HANG].
public final class Polling {
    private Polling() {}

    /// It stays in the caller's thread, and leaves the handler of uncaught exceptions to the code
    /// under test.
    public static ConditionFactory await(String what) {
        return Waits.await().alias(what).pollInSameThread().dontCatchUncaughtExceptions();
    }
}
