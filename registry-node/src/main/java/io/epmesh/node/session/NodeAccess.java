package io.epmesh.node.session;

import io.epmesh.base.network.Addresses;
import io.epmesh.names.FullName;
import io.epmesh.node.cables.Endpoint;
import io.epmesh.node.cables.PeerRelay;
import io.epmesh.node.mesh.Mesh;
import io.epmesh.relay.Handover;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// How the client of one session reaches nodes: it learns where to connect, or its session's
/// connection becomes a cable. Used on the session's event loop.
///
/// @param relay empty for a client on another host, which cannot reach this host's loopback
/// @param client the name in its hello
/// @param release stops counting the connection as a session
record NodeAccess(Mesh mesh, Optional<PeerRelay> relay, String client, Runnable release) {
    /// Finds where to connect.
    ///
    /// @param node a full name, or a short name of this host
    /// @param family of the addresses that the client can use
    /// @return empty if no such node exists or is reachable
    /// @throws IllegalArgumentException if `node` is not valid
    CompletionStage<Optional<Endpoint>> endpoint(String node, Request.Family family) {
        return relay.filter(PeerRelay::isOn)
                .map(it -> it.endpoint(node, source(), loopback(family)))
                .orElseGet(() ->
                        CompletableFuture.completedFuture(mesh.lookup(node).flatMap(Endpoint::of)));
    }

    /// Gives a session's connection to the relay, which answers the request.
    ///
    /// @param leave ends the session without closing the connection
    /// @return the answer if the request is refused; the session continues then
    /// @throws IllegalArgumentException if `node` is not valid
    Optional<Answer> connect(Channel channel, Frame request, String node, Runnable leave) {
        InetAddress remote = ((InetSocketAddress) channel.remoteAddress()).getAddress();
        if (relay.isEmpty() || !remote.isLoopbackAddress()) {
            return refusal(
                    ErrorCode.NOT_ALLOWED,
                    "not allowed from %s, only from loopback. Forward the port to localhost on the"
                                    .formatted(remote.getHostAddress())
                            + " peer's host.");
        }
        if (!relay.get().allowsRemoteAccess()) {
            return refusal(
                    ErrorCode.NOT_ALLOWED,
                    "not allowed: this peer has remote-access = false. Set remote-access = true in its"
                            + " configuration and restart it, or use another host.");
        }
        Runnable detach =
                () -> {
                    leave.run();
                    release.run();
                };
        return switch (relay.get()
                .forward(channel, source(), node, detach, it -> reply(request, node, it))) {
            case TAKEN -> Optional.empty();
            case NO_ADDRESS ->
                    refusal(
                            ErrorCode.REFUSED,
                            "the node takes no connections, or the mesh has no address for it.");
            case NO_SUCH_NODE ->
                    refusal(
                            ErrorCode.REFUSED,
                            "the mesh has no such node. List its nodes with 'epmesh names' or"
                                    + " epmesh:names().");
        };
    }

    private static byte[] reply(Frame request, String node, Handover.Outcome what) {
        Answer answer =
                switch (what) {
                    case JOINED -> new Answer.Done();
                    case NOT_REACHED ->
                            Answer.Failure.of(
                                    ErrorCode.REFUSED,
                                    "the peer cannot connect to the node's port. Run 'epmesh doctor"
                                            + " %s' on the peer's host.".formatted(node));
                };
        return MeshCodec.encodeAnswer(request.type(), request.request(), answer).encode();
    }

    private static Optional<Answer> refusal(ErrorCode code, String text) {
        return Optional.of(Answer.Failure.of(code, text));
    }

    /// Empty if the client has no full name yet.
    private Optional<String> source() {
        return FullName.read(client).map(FullName::toString);
    }

    private static InetAddress loopback(Request.Family family) {
        return switch (family) {
            case IPV4 -> Addresses.LOOPBACK_V4;
            case IPV6 -> Addresses.LOOPBACK_V6;
        };
    }
}
