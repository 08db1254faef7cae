package io.epmesh.chaos.hosts;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ThrowingRunnable;

/// Awaitility's settings for assertions about hosts.
public final class Polling {
    /// [#HANG] in milliseconds, for socket timeouts.
    public static final int HANG_MILLIS = 120_000;

    /// The default timeout. It is so long that a test exceeds it only by hanging, even on a busy
    /// machine.
    public static final Duration HANG = Duration.ofMillis(HANG_MILLIS);

    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final Duration MAX_PAUSE = Duration.ofMillis(500);

    private Polling() {}

    /// Waits for at most [#HANG].
    public static ConditionFactory eventually() {
        return within(HANG);
    }

    /// Waits for the end of a process, for at most [#HANG].
    public static void awaitExit(Process process) {
        process.onExit().orTimeout(HANG_MILLIS, TimeUnit.MILLISECONDS).join();
    }

    /// Waits for at most `bound`, and tries again after an exception. The pauses grow, since a try
    /// often starts a virtual machine.
    public static ConditionFactory within(Duration bound) {
        return inThisThread()
                .atMost(bound)
                .pollInterval((_, pause) -> longer(pause))
                .ignoreExceptions();
    }

    /// Checks `assertion` repeatedly for the whole of `time`, and fails as soon as it does.
    public static void throughout(Duration time, ThrowingRunnable assertion) {
        inThisThread()
                .pollInterval(PAUSE)
                .failFast(assertion)
                .during(time)
                .forever()
                .until(() -> true);
    }

    /// Polls in the calling thread, because that thread may be in a host's network namespace.
    private static ConditionFactory inThisThread() {
        return await().pollInSameThread().dontCatchUncaughtExceptions().pollDelay(Duration.ZERO);
    }

    private static Duration longer(Duration pause) {
        return Duration.ofMillis(
                Math.clamp(pause.toMillis() * 9 / 8, PAUSE.toMillis(), MAX_PAUSE.toMillis()));
    }
}
