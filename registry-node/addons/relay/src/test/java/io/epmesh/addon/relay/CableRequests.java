package io.epmesh.addon.relay;

import io.epmesh.addon.relay.api.CableCalls;
import io.epmesh.addon.relay.api.Endpoint;
import io.epmesh.api.session.Request;
import io.epmesh.core.session.RegisteringClient;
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
