package io.epmesh.epmd.nodes;

import java.time.Duration;
import java.time.Instant;

/// The time of a step.
///
/// @param nanos since any earlier moment; never decreases, and decides all deadlines
/// @param wall gives new nodes their age and their first creation
public record Now(long nanos, Instant wall) {
    /// A deadline that does not come.
    public static final long NEVER = Long.MAX_VALUE;

    long plus(Duration time) {
        return nanos + time.toNanos();
    }
}
