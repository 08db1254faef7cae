package io.epmesh.gossip.transport;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// What this peer has dialled at one address, and when it may dial again. Owned by the event loop.
final class Link {
    /// The pause after a failed attempt. It doubles with each further one, since a busy host fails
    /// more handshakes the more there are.
    static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long LONGEST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    @Nullable Connection open;

    /// Replaces `open` when its handshake is done.
    @Nullable Connection opening;

    private long failedAt;
    private long pause;

    /// The connection that takes frames.
    Optional<Connection> connection() {
        return Optional.ofNullable(open != null ? open : opening);
    }

    boolean mayDial() {
        return opening == null && (pause == 0 || System.nanoTime() - failedAt > pause);
    }

    void failed() {
        failedAt = System.nanoTime();
        pause = Math.clamp(2 * pause, RETRY_NANOS, LONGEST_RETRY_NANOS);
    }

    /// The peer there is running, so the next attempt may succeed.
    void lives() {
        pause = Math.min(pause, RETRY_NANOS);
    }

    void remove(Connection connection) {
        open = connection.equals(open) ? null : open;
        opening = connection.equals(opening) ? null : opening;
    }
}
