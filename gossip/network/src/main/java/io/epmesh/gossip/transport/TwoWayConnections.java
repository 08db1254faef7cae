package io.epmesh.gossip.transport;

import io.epmesh.gossip.PeerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The connections with both hellos, indexed by the remote peer. Owned by the event loop.
///
/// Two peers that dial each other at the same time have two connections. Each peer sends on the
/// connection on which it last received, so both settle on one connection without negotiating, and
/// the idle timeout closes the other. For the same reason a new connection replaces a connection
/// that died unnoticed.
final class TwoWayConnections {
    private record PeerIncarnation(PeerId peer, long incarnation) {}

    /// Invariant: no list is empty, and each ends with the connection on which data arrived most
    /// recently.
    private final Map<PeerIncarnation, List<Connection>> byPeer = new HashMap<>();

    /// The connection on which to send to a peer.
    Optional<Connection> to(Destination peer) {
        return Optional.ofNullable(byPeer.get(new PeerIncarnation(peer.peer(), peer.incarnation())))
                .map(List::getLast);
    }

    /// The other connections to the same peer.
    List<Connection> siblings(Connection connection) {
        return remote(connection).map(byPeer::get).orElse(List.of()).stream()
                .filter(each -> !each.equals(connection))
                .toList();
    }

    /// Makes a connection the preferred one to its peer, because data has arrived on it.
    void receivedOn(Connection connection) {
        if (connection.hasHello() && connection.isOpen()) {
            List<Connection> all =
                    byPeer.computeIfAbsent(
                            remote(connection).orElseThrow(), _ -> new ArrayList<>(2));
            all.remove(connection);
            all.add(connection);
        }
    }

    void remove(Connection connection) {
        remote(connection)
                .ifPresent(remote ->
                        byPeer.computeIfPresent(
                                remote,
                                (_, all) -> {
                                    all.remove(connection);
                                    return all.isEmpty() ? null : all;
                                }));
    }

    private static Optional<PeerIncarnation> remote(Connection connection) {
        return connection
                .other()
                .map(hello -> new PeerIncarnation(hello.peer(), hello.incarnation()));
    }
}
