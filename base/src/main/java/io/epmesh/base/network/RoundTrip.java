package io.epmesh.base.network;

import java.time.Duration;

/// The measured round trip to another peer, and the one rule by which timeouts follow it.
///
/// Every timeout is chosen for a *fast* link, whose round trip is at most 100 ms. On a slower link,
/// a timeout grows by the excess for each round trip that it encloses, and by half as much again
/// for jitter.
///
/// @param nanos limited to 0..4 s, since Erlang nodes cannot connect over a slower link
public record RoundTrip(long nanos) implements Comparable<RoundTrip> {
    /// A link on which no timeout changes.
    public static final RoundTrip FAST = new RoundTrip(0);

    private static final long FAST_NANOS = 100_000_000L;
    private static final long MAX_NANOS = 4_000_000_000L;

    /// Limits the value.
    public RoundTrip {
        nanos = Math.clamp(nanos, 0, MAX_NANOS);
    }

    /// {@return whether timeouts are longer on this link}
    public boolean isSlow() {
        return nanos > FAST_NANOS;
    }

    /// {@return how many nanoseconds longer than on a fast link to wait for so many round trips}
    public long extraNanos(int roundTrips) {
        return roundTrips * Math.max(0, nanos - FAST_NANOS) * 3 / 2;
    }

    /// {@return the timeout on this link, given the one on a fast link}
    public Duration extend(Duration timeout, int roundTrips) {
        return timeout.plusNanos(extraNanos(roundTrips));
    }

    @Override
    public int compareTo(RoundTrip other) {
        return Long.compare(nanos, other.nanos);
    }
}
