package io.epmesh.gossip.transport;

import io.epmesh.gossip.PeerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The two-way connections by the peer at their other end. Owned by the event loop.
///
/// Two peers that dial each other at once have two connections. Each sends where the other spoke
/// last, so they settle on one without negotiating, and the other one idles out. For the same
/// reason a new connection replaces one that died unnoticed.
final class Routes {
    private record Run(PeerId peer, long incarnation) {}

    /// Invariant: no list is empty, and the connection that spoke last comes last.
    private final Map<Run, List<Connection>> routes = new HashMap<>();

    /// The connection on which to send to a peer.
    Optional<Connection> to(Destination peer) {
        return Optional.ofNullable(routes.get(new Run(peer.peer(), peer.incarnation())))
                .map(List::getLast);
    }

    /// The other connections to the same peer.
    List<Connection> siblings(Connection connection) {
        return run(connection).map(routes::get).orElse(List.of()).stream()
                .filter(each -> !each.equals(connection))
                .toList();
    }

    /// The other side has sent something.
    void receivedOn(Connection connection) {
        if (connection.isTwoWay() && connection.isOpen()) {
            List<Connection> all =
                    routes.computeIfAbsent(run(connection).orElseThrow(), _ -> new ArrayList<>(2));
            all.remove(connection);
            all.add(connection);
        }
    }

    void remove(Connection connection) {
        run(connection)
                .ifPresent(run ->
                        routes.computeIfPresent(
                                run,
                                (_, all) -> {
                                    all.remove(connection);
                                    return all.isEmpty() ? null : all;
                                }));
    }

    private static Optional<Run> run(Connection connection) {
        return connection.other().map(hello -> new Run(hello.peer(), hello.incarnation()));
    }
}
