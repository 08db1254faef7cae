package io.epmesh.cli.terminal;

import io.epmesh.base.threads.Deadlines;
import io.epmesh.node.session.client.MeshClient;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/// How a command waits. Tests hand in their own, so that no real clock decides them.
///
/// @param deadlines how long an answer may take
/// @param nanoTime the clock by which a command polls
/// @param sleep lets some nanoseconds of that clock pass
public record Timing(Deadlines deadlines, LongSupplier nanoTime, LongConsumer sleep) {
    /// The limits of this process, and the system's clock.
    public static final Timing REAL =
            new Timing(Deadlines.ofThisProcess(), System::nanoTime, LockSupport::parkNanos);

    /// {@return how long to wait for something that normally gets `usual`}
    public Duration limit(Duration usual) {
        return deadlines.of(usual);
    }

    /// {@return how long a session with a peer may take}
    public Duration session() {
        return deadlines.of("session", MeshClient.TIMEOUT);
    }
}
