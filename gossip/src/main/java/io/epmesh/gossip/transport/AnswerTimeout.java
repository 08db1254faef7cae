package io.epmesh.gossip.transport;

import java.util.concurrent.TimeUnit;

/// How long an explored address has to answer before it is dialled again. The time follows this
/// peer's last handshake, since busy hosts need much longer. Owned by the event loop.
final class AnswerTimeout {
    static final long LONGEST_NANOS = TimeUnit.MILLISECONDS.toNanos(PendingHellos.DEADLINE_MILLIS);

    private static final long SHORTEST_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int MARGIN = 4;

    private long lastHandshake;

    /// A handshake has succeeded after this time.
    void measured(long nanos) {
        lastHandshake = nanos;
    }

    long nanos() {
        return Math.clamp(MARGIN * lastHandshake, SHORTEST_NANOS, LONGEST_NANOS);
    }
}
