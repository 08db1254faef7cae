package io.epmesh.chaos;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Waits, for a bounded time, until an assertion holds.
final class Await {
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(500);

    private Await() {}

    /// A check that throws until it holds.
    interface Assertion {
        void check() throws Exception;
    }

    /// Tries `assertion` until it passes. The pause between two tries grows to an eighth of the
    /// time so far, since a try costs processor time, and often starts a virtual machine.
    ///
    /// @throws AssertionError with its last message if it does not pass within `bound`
    static void within(Duration bound, Assertion assertion) {
        long start = System.nanoTime();
        while (true) {
            Throwable last = failure(assertion);
            if (last == null) {
                return;
            }
            long passed = System.nanoTime() - start;
            long left = bound.toNanos() - passed;
            if (left < 0) {
                throw new AssertionError("not within " + bound + ": " + last.getMessage(), last);
            }
            long pause = Math.clamp(passed / 8, PAUSE.toNanos(), LONGEST_PAUSE.toNanos());
            LockSupport.parkNanos(Math.min(pause, left));
        }
    }

    /// Checks `assertion` repeatedly for the whole of `time`.
    ///
    /// @throws AssertionError as soon as it fails
    static void throughout(Duration time, Assertion assertion) {
        long end = System.nanoTime() + time.toNanos();
        do {
            Throwable last = failure(assertion);
            if (last != null) {
                throw new AssertionError("did not last " + time + ": " + last.getMessage(), last);
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        } while (System.nanoTime() < end);
    }

    private static @Nullable Throwable failure(Assertion assertion) {
        try {
            assertion.check();
            return null;
        } catch (Exception | AssertionError failure) {
            return failure;
        }
    }
}
