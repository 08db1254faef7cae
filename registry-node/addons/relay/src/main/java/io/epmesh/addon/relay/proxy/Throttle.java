package io.epmesh.addon.relay.proxy;

import io.epmesh.addon.relay.rules.Bandwidth;
import java.time.Duration;

/// Decides when the bytes of one [Direction] may pass under a bandwidth limit. Times are
/// nanoseconds of the event loop's clock. Confined to the event loop.
///
/// Data passes in pieces, each after the time that a link of this bandwidth would need to send it.
/// An idle link saves no time for later, so data never arrives sooner than over such a link.
final class Throttle {
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    /// The pieces are small enough for the receiver to get bytes this often. Erlang's ticks and the
    /// clients' streams would take a long pause for a broken connection.
    private static final int PIECES_PER_SECOND = 100;

    /// If the event loop or the receiver is late by up to this time, the link makes up for it.
    private static final Duration CATCH_UP = Duration.ofMillis(50);

    private final long bytesPerSecond;
    private long busyUntil;

    Throttle(Bandwidth limit, long now) {
        this.bytesPerSecond = limit.bytesPerSecond();
        this.busyUntil = now;
    }

    /// How many of `waiting` bytes form the next piece.
    int piece(int waiting) {
        return (int) Math.min(waiting, bytesPerSecond / PIECES_PER_SECOND);
    }

    /// When a piece may pass that has been ready since `ready`.
    long due(int piece, long ready, long now) {
        long start = Math.max(Math.max(busyUntil, ready), now - CATCH_UP.toNanos());
        return start + piece * NANOS_PER_SECOND / bytesPerSecond;
    }

    /// Records that a piece has passed, with the result of [#due] for it.
    void passed(long due) {
        busyUntil = due;
    }

    /// How many bytes must be queued to keep the link busy, if each waits for `delay` first.
    long readAhead(Duration delay) {
        return bytesPerSecond * delay.plus(CATCH_UP).toMillis() / 1_000;
    }
}
