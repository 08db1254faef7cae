package io.epmesh.relay;

import static io.epmesh.relay.Nodes.LOOPBACK;
import static io.epmesh.relay.Nodes.get;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Two relays, and a node that the first reaches directly or through the tunnel of the second.
/// Owned by the test's thread.
final class Relays implements AutoCloseable {
    /// The ends of a cable that carries any bytes.
    record Ends(Socket source, Socket target) {}

    final Relay here;
    final Relay there;
    private final ServerSocket node = Nodes.listening();
    private final Place.Near near = new Place.Near(List.of(Nodes.address(node)));
    private final List<Socket> sockets = new ArrayList<>();

    Relays(Optional<TunnelSettings.Tls> key, RelayLimits limits, Gatekeeper keeper)
            throws IOException {
        TunnelSettings tunnel =
                new TunnelSettings(
                        new InetSocketAddress(LOOPBACK, 0), () -> key, _ -> Optional.of(near));
        here = Relay.startWithoutTunnel(() -> key, limits, SourceFinder.NONE, keeper);
        there = Relay.start(Optional.of(tunnel), limits, SourceFinder.NONE, keeper);
    }

    Socket connect(Policy.Span span) throws Exception {
        Place place =
                span == Policy.Span.WHOLE
                        ? near
                        : new Place.Far(there.tunnelAddress().orElseThrow());
        Route route =
                new Route(LOOPBACK, "b@h2", place, Optional.of("a@h1"), "?@h1", PortRange.ANY);
        sockets.add(Nodes.connect(((OpenResult.Opened) get(here.open(route))).port()));
        return sockets.getLast();
    }

    Ends join(Policy.Span span) throws Exception {
        Ends ends = new Ends(connect(span), Nodes.accept(node));
        sockets.add(ends.target());
        Nodes.shakeHands(ends.source(), ends.target());
        return ends;
    }

    @Override
    public void close() throws IOException {
        here.close();
        there.close();
        node.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
