package io.epmesh.epmd;

import java.time.Duration;
import java.util.function.LongSupplier;

/// A server's clock, and how long it waits when it closes. Tests hand in their own.
///
/// @param nanoTime the clock of the packet timeout and the request deadline
/// @param lastAnswers how long accepted connections may take to get their answers
/// @param closing how long the sockets may take to close, and then the event loop to end
record ServerTiming(LongSupplier nanoTime, Duration lastAnswers, Duration closing) {
    static final ServerTiming REAL =
            new ServerTiming(System::nanoTime, Duration.ofMillis(500), Duration.ofSeconds(5));
}
