package io.epmesh.gossip.runtime;

import java.util.function.LongSupplier;

/// How [Gossip] keeps time.
///
/// @param nanoTime a monotonic clock, for all timers of the protocol
/// @param closeMillis how long closing waits for each thread
record GossipTiming(LongSupplier nanoTime, long closeMillis) {
    static final GossipTiming DEFAULTS = new GossipTiming(System::nanoTime, 2_000);

    long now() {
        return nanoTime.getAsLong();
    }
}
