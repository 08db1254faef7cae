package io.epmesh.gossip.transport;

import java.util.concurrent.TimeUnit;

/// How long this peer waits on a connection that it opened. The times follow its last handshake,
/// since a fixed one fails both ways. If it is short, busy hosts spend all their time on handshakes
/// that are given up. If it is long, a connection that a partition broke delays the next attempt.
/// Owned by the event loop.
final class DialTimeouts {
    /// Enough for a round trip of 1 s and a lost packet.
    private static final long HANDSHAKE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long ANSWER_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// The called peer waits no longer.
    static final long LONGEST_NANOS = TimeUnit.MILLISECONDS.toNanos(PendingHellos.DEADLINE_MILLIS);

    private static final int MARGIN = 4;

    private long lastHandshake;

    /// A handshake has succeeded after this time, or was given up.
    void measured(long nanos) {
        lastHandshake = nanos;
    }

    long handshakeNanos() {
        return Math.clamp(MARGIN * lastHandshake, HANDSHAKE_NANOS, LONGEST_NANOS);
    }

    /// How long a stranger has to answer before its address is dialled again.
    long answerNanos() {
        return Math.clamp(MARGIN * lastHandshake, ANSWER_NANOS, LONGEST_NANOS);
    }
}
