package io.epmesh.node.cables;

import io.epmesh.node.report.Endpoint;
import io.epmesh.node.session.protocol.CableCalls;
import io.epmesh.node.session.protocol.Request;
import io.epmesh.node.session.server.RegisteringClient;
import java.io.IOException;
import java.net.Socket;
import java.util.Optional;

/// The relay's requests, as a client that is a node sends them.
public final class CableRequests {
    private CableRequests() {}

    /// Connects to another node by the route that the peer gives. The caller must close the socket.
    public static Socket connectTo(RegisteringClient client, String node) throws IOException {
        Endpoint route = route(client, node);
        return new Socket(route.address(), route.port());
    }

    public static Endpoint route(RegisteringClient client, String node) throws IOException {
        var route = new CableCalls.Route(node, CableCalls.Family.IPV4);
        return (Endpoint)
                ((Optional<?>) client.ask(Request.of(CableCalls.ROUTE, route))).orElseThrow();
    }

    /// {@return whether the peer turns the session into a cable to a node, as for `EPMESH_VIA`}
    public static boolean becomesCableTo(RegisteringClient client, String node) throws IOException {
        var connect = new CableCalls.Connect(node, CableCalls.Mode.PLAIN, Optional.empty());
        return client.ask(Request.of(CableCalls.CONNECT, connect)).equals(Optional.empty());
    }
}
