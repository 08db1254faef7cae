package io.epmesh.gossip.transport;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// This peer's connections to one address, and how its last dial ended. Owned by the event loop.
final class Link {
    enum Failure {
        NONE,
        /// The connection could not be opened, or the other side rejected this peer.
        UNREACHABLE,
        /// The host accepted the connection, but its peer did not finish the handshake in time.
        SLOW
    }

    final Backoff backoff = new Backoff();

    @Nullable Connection open;

    /// Replaces `open` when its handshake is done.
    @Nullable Connection opening;

    Failure failure = Failure.NONE;

    /// Whether a peer that listens at this very address has sent a message since the last dial. If
    /// not, the address may be a load balancer's.
    boolean hasOwner;

    /// The connection for new frames: the open connection, or otherwise the one that is being
    /// opened.
    Optional<Connection> connection() {
        return Optional.ofNullable(open != null ? open : opening);
    }

    void remove(Connection connection) {
        open = connection.equals(open) ? null : open;
        opening = connection.equals(opening) ? null : opening;
    }
}
