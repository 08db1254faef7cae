package io.epmesh.cli.terminal;

import io.epmesh.api.session.MeshClient;
import io.epmesh.base.threads.Deadlines;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/// A command's timeouts and clock. Tests inject their own, so that their results do not depend on
/// real time.
///
/// @param deadlines the timeouts for requests
/// @param nanoTime the clock for polling
/// @param sleep waits for the given nanoseconds on that clock
public record Timing(Deadlines deadlines, LongSupplier nanoTime, LongConsumer sleep) {
    /// This process's configured timeouts, and the system clock.
    public static final Timing REAL =
            new Timing(Deadlines.ofThisProcess(), System::nanoTime, LockSupport::parkNanos);

    /// {@return the effective timeout for an operation whose default timeout is `usual`}
    public Duration limit(Duration usual) {
        return deadlines.of(usual);
    }

    /// {@return how long a session with a peer may take}
    public Duration session() {
        return deadlines.of("session", MeshClient.TIMEOUT);
    }
}
