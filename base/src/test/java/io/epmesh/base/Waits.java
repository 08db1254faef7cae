package io.epmesh.base;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/// How tests wait. A wait only bounds a hang, so it never decides a verdict on a busy machine.
public final class Waits {
    /// The bound of every wait. It also serves as a product's deadline that must not pass.
    public static final Duration HANG = Duration.ofMinutes(2);

    /// [#HANG] for sockets and threads.
    public static final int HANG_MILLIS = (int) HANG.toMillis();

    /// The option for `EPMESH_JAVA_OPTIONS` that makes [#HANG] each deadline of a peer or command.
    public static final String PATIENT_PROCESS = "-Depmesh.test.deadlines=all=" + HANG_MILLIS;

    private static final Duration POLL = Duration.ofMillis(10);

    private Waits() {}

    /// Awaitility, bounded by [#HANG].
    public static ConditionFactory await() {
        return Awaitility.await().atMost(HANG).pollDelay(Duration.ZERO).pollInterval(POLL);
    }
}
