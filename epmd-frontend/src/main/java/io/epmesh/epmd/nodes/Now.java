package io.epmesh.epmd.nodes;

import java.time.Duration;
import java.time.Instant;

/// The current time, as passed to each step of the [NodeTable].
///
/// @param nanos monotonic time with an arbitrary origin, used for all deadlines
/// @param wall wall-clock time, used for the registration time and the first creation of a new node
public record Now(long nanos, Instant wall) {
    /// The value of a deadline that is not set.
    public static final long NEVER = Long.MAX_VALUE;

    long plus(Duration time) {
        return nanos + time.toNanos();
    }
}
