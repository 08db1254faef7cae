package io.epmesh.gossip.transport;

import java.util.concurrent.TimeUnit;

/// How long to wait for an answer from an address that is tried in the search for peers, before it
/// is dialled again. The timeout scales with the duration of this peer's last TLS handshake, since
/// busy hosts need much longer. Owned by the event loop.
final class AnswerTimeout {
    static final long MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(PendingHellos.DEADLINE_MILLIS);

    private static final long MIN_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int MARGIN = 4;

    private long lastHandshake;

    /// Records the duration of a successful handshake.
    void measured(long nanos) {
        lastHandshake = nanos;
    }

    long nanos() {
        return Math.clamp(MARGIN * lastHandshake, MIN_NANOS, MAX_NANOS);
    }
}
