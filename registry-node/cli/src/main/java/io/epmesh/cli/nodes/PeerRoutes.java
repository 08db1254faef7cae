package io.epmesh.cli.nodes;

import io.epmesh.addon.relay.api.ForwardedPort;
import io.epmesh.addon.relay.api.RelayClient;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.base.network.Addresses;
import io.epmesh.doctor.NodeRoute;
import io.epmesh.doctor.NodeRoute.Encryption;
import io.epmesh.doctor.inspection.SystemInspector;
import io.epmesh.epmd.handshake.Cookie;
import io.epmesh.epmd.handshake.CookieResult;
import io.epmesh.epmd.handshake.HandshakeResult;
import io.epmesh.names.FullName;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;

/// Probes the routes to a node that one peer offers to its Erlang clients. All methods block.
///
/// @param peer the address of the peer's EPMD port
/// @param cookie is checked if the node allows that
/// @param timeout for each session with the peer
record PeerRoutes(
        InetSocketAddress peer,
        FullName node,
        Optional<Cookie> cookie,
        SystemInspector inspector,
        Duration timeout) {

    /// Probes the node through sessions that the peer turns into cables. A route that is found has
    /// the peer's address, and only the Erlang client can use it.
    NodeRoute throughSession() throws IOException, MeshClientException, NoShellException {
        try (ForwardedPort port = ForwardedPort.open(peer, node.toString(), timeout)) {
            HandshakeResult answer = probe(port.address());
            Optional<MeshClientException> failure = port.failure();
            if (failure.isPresent()) {
                throw failure.get();
            }
            return route(peer, answer);
        } catch (MeshClientException.Unreachable e) {
            return new NodeRoute.Missing(
                    "the peer has not connected %s (%s). Look for a cut with 'epmesh cables'"
                            .formatted(node, e.getMessage()));
        } catch (MeshClientException.Refused e) {
            String reason = String.valueOf(e.getMessage()).replaceFirst("\\.$", "");
            return new NodeRoute.Missing(
                    "cannot reach %s through the peer: %s".formatted(node, reason));
        }
    }

    /// Probes the port that the peer's relay opens for the node on this host's loopback.
    NodeRoute throughRelayPort() throws MeshClientException, NoShellException {
        Optional<InetSocketAddress> port;
        try (MeshClient session =
                MeshClient.connect(peer.getAddress().getHostAddress(), peer.getPort(), timeout)) {
            port =
                    new RelayClient(session)
                            .route(node.toString())
                            .flatMap(to ->
                                    Addresses.parse(to.address())
                                            .map(it -> new InetSocketAddress(it, to.port())));
        }
        return port.isEmpty()
                ? new NodeRoute.Missing("the peer has no route to %s".formatted(node))
                : route(port.get(), probe(port.get()));
    }

    private boolean isNode(HandshakeResult.Identified identity) {
        return identity.fullName().equals(node.toString());
    }

    private HandshakeResult probe(InetSocketAddress at) throws NoShellException {
        HandshakeResult answer = inspector.identify(at);
        if (answer instanceof HandshakeResult.Identified identity
                && isNode(identity)
                && cookie.isPresent()
                && inspector.checkCookie(at, identity, cookie.get()) == CookieResult.REJECTED) {
            throw new NoShellException(
                    "%s has another cookie. Name its file with --cookie-file".formatted(node));
        }
        return answer;
    }

    private NodeRoute route(InetSocketAddress at, HandshakeResult answer) {
        if (answer instanceof HandshakeResult.Identified identity && !isNode(identity)) {
            return new NodeRoute.Missing(
                    "%s answers instead of %s".formatted(identity.fullName(), node));
        }
        Optional<Encryption> encryption = Encryption.of(answer);
        return encryption.isPresent()
                ? new NodeRoute.Found(at, false, encryption.get())
                : new NodeRoute.Missing("%s does not answer".formatted(node));
    }
}
