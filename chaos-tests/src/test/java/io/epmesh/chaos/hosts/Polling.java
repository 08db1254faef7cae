package io.epmesh.chaos.hosts;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ThrowingRunnable;

/// Awaitility's settings for assertions about hosts.
public final class Polling {
    /// [#HANG] for sockets.
    public static final int HANG_MILLIS = 120_000;

    /// The bound of every wait. It only bounds a hang, so it decides no verdict on a busy machine.
    public static final Duration HANG = Duration.ofMillis(HANG_MILLIS);

    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(500);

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

    /// The caller's thread may have entered the network namespace of a host.
    private static ConditionFactory inThisThread() {
        return await().pollInSameThread().dontCatchUncaughtExceptions().pollDelay(Duration.ZERO);
    }

    private static Duration longer(Duration pause) {
        return Duration.ofMillis(
                Math.clamp(pause.toMillis() * 9 / 8, PAUSE.toMillis(), LONGEST_PAUSE.toMillis()));
    }
}
