package io.epmesh.node.session.server;

import io.epmesh.base.network.Addresses;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.node.cables.PeerRelay;
import io.epmesh.node.mesh.Mesh;
import io.epmesh.node.report.Endpoint;
import io.epmesh.node.session.protocol.Answer;
import io.epmesh.node.session.protocol.ErrorCode;
import io.epmesh.node.session.protocol.Frame;
import io.epmesh.node.session.protocol.MeshCodec;
import io.epmesh.node.session.protocol.Request;
import io.epmesh.node.session.protocol.Welcome;
import io.epmesh.relay.Handover;
import io.epmesh.relay.destination.ConnectMode;
import io.epmesh.relay.destination.StreamPort;
import io.epmesh.relay.policy.Treatment;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/// How the client of one session reaches nodes: it learns where to connect, or its session's
/// connection becomes a cable. Used on the session's event loop.
///
/// @param relay empty if this peer never makes cables
/// @param remote the client's address
/// @param client the name in its hello
/// @param release stops counting the connection as a session
/// @param refused shared by all sessions
record NodeAccess(
        Mesh mesh,
        Optional<PeerRelay> relay,
        Origin origin,
        InetAddress remote,
        ReachableEntries entries,
        String client,
        Runnable release,
        RefusedNodes refused,
        SessionReports reports) {
    /// Where a client runs. Only a client on this host can reach the relay's loopback listeners.
    enum Origin {
        THIS_HOST,
        /// Another address that `register-allow` admits, usually a container on this host.
        CONTAINER,
        OTHER_HOST
    }

    /// Adds the feature bits that tell this client how to reach nodes.
    Welcome withFeatures(Welcome common) {
        Welcome plain = relay.isPresent() ? common.with(Welcome.STREAMS) : common;
        Welcome welcome =
                relay.filter(PeerRelay::isOn).isPresent()
                        ? plain.with(Welcome.ASK_FOR_ROUTES)
                        : plain;
        return isRelayedContainer() ? welcome.with(Welcome.CONNECT_THROUGH_PEER) : welcome;
    }

    private boolean isRelayedContainer() {
        return origin == Origin.CONTAINER && relay.filter(PeerRelay::carriesClients).isPresent();
    }

    /// Finds where to connect.
    ///
    /// @param node a full name, or a short name of this host
    /// @param family of the addresses that the client can use
    /// @param hasTicket whether the session has registered a stream port
    /// @return empty if no such node exists or is reachable
    /// @throws IllegalArgumentException if `node` is not valid
    CompletionStage<Optional<Endpoint>> endpoint(
            String node, Request.Family family, boolean hasTicket) {
        boolean mayConnect = hasTicket || denial().isEmpty();
        Optional<Endpoint> onLoopback =
                relay.filter(it -> origin != Origin.THIS_HOST || !it.carriesClients())
                        .flatMap(it ->
                                FullName.read(node).flatMap(name -> it.onLoopbackOf(remote, name)));
        if (onLoopback.isPresent()) {
            return CompletableFuture.completedFuture(onLoopback);
        }
        return relay.filter(it -> origin == Origin.THIS_HOST && it.isOn())
                .map(it ->
                        it.endpoint(node, source(), loopback(family))
                                .thenApply(found ->
                                        mayConnect ? found : found.map(Endpoint::withoutStreams)))
                .orElseGet(() ->
                        CompletableFuture.completedFuture(lookup(node).flatMap(Endpoint::of)));
    }

    /// Finds a node, as [Mesh#lookup] does, at an address that the client can use.
    Optional<NodeEntry> lookup(String node) {
        return mesh.lookup(node).map(entries.entry());
    }

    /// Records whether the registration of this client's node was refused, so that `epmesh doctor`
    /// can report it.
    void registrationAnswered(String node, Answer answer) {
        refused.answered(node, remote, answer);
        refused.dropMapped(node, remote, mesh);
    }

    /// Tells a client whose connection to a node is paused whether that node may still run.
    ///
    /// @throws IllegalArgumentException if `node` is not a full name
    Answer reservation(String node) {
        return new Answer.Reserved(mesh.isReserved(FullName.parse(node)));
    }

    /// Gives a session's connection to the relay, which answers the request.
    ///
    /// @param leave ends the session without closing the connection
    /// @return the answer if the request is refused; the session continues then
    /// @throws IllegalArgumentException if `node` is not valid
    Optional<Answer> connect(
            Channel channel, Frame frame, Request.Connect request, Runnable leave) {
        Optional<Answer> ruled = byRules(request);
        if (ruled.isPresent()) {
            return ruled;
        }
        boolean isLocalNode =
                ownPort(request)
                        .filter(it -> relay.orElseThrow().streamPorts().isProved(it))
                        .isPresent();
        Optional<String> denial = denial().filter(_ -> !isLocalNode);
        if (denial.isPresent()) {
            return refusal(ErrorCode.NOT_ALLOWED, denial.get());
        }
        ConnectMode purpose =
                switch (request.mode()) {
                    case PLAIN, ASK_RULES -> ConnectMode.PLAIN;
                    case OPEN_STREAM -> ConnectMode.OPEN_STREAM;
                    case RESUME_STREAM -> ConnectMode.RESUME_STREAM;
                };
        PeerRelay.CableRequest wanted =
                new PeerRelay.CableRequest(request.node(), purpose, isLocalNode);
        Runnable detach =
                () -> {
                    leave.run();
                    release.run();
                };
        return switch (relay.orElseThrow()
                .forward(channel, source(), wanted, detach, it -> reply(frame, request, it))) {
            case TAKEN -> Optional.empty();
            case NO_ADDRESS ->
                    refusal(
                            ErrorCode.REFUSED,
                            "the node accepts no connections, or the mesh has no address for it.");
            case NO_SUCH_NODE ->
                    refusal(
                            ErrorCode.REFUSED,
                            "the mesh has no such node. List its nodes with 'epmesh names' or"
                                    + " epmesh:names().");
        };
    }

    /// What a request must wait for, if anything: the probe for a new target node's full name, and
    /// the check that the client really listens on its stream port.
    Optional<CompletionStage<Void>> pending(Request.ForNode request) {
        Optional<StreamPort> port =
                request instanceof Request.Connect connect ? ownPort(connect) : Optional.empty();
        return Stream.concat(
                        mesh.pendingName(request.node()).stream(),
                        port.flatMap(it -> relay.orElseThrow().prove(it)).stream())
                .reduce((name, proof) -> name.thenCompose(_ -> proof));
    }

    /// The stream port that this local client has registered, if the request carries that port's
    /// ticket (its secret).
    private Optional<StreamPort> ownPort(Request.Connect request) {
        return relay.filter(it -> origin == Origin.THIS_HOST && it.isOn())
                .flatMap(it -> it.streamPorts().ofClient(source(), remote))
                .filter(it -> request.ticket().filter(it::hasTicket).isPresent());
    }

    /// Answers a request about a paused stream from the rules alone, where possible: a reset ends
    /// the stream, and a stall postpones it. This needs no access check, because any session may
    /// read the rules.
    private Optional<Answer> byRules(Request.Connect request) {
        boolean onlyAsks = request.mode() == Request.Connect.Mode.ASK_RULES;
        if (relay.isEmpty()
                || !(onlyAsks || request.mode() == Request.Connect.Mode.RESUME_STREAM)) {
            return Optional.empty();
        }
        Treatment now = relay.get().treatment(source(), request.node());
        if (now.equals(Treatment.RESET)) {
            return Optional.of(Answer.Connected.ENDED);
        }
        return onlyAsks || now.stalls() ? Optional.of(Answer.Connected.LATER) : Optional.empty();
    }

    /// Why this client gets no cable; empty if it does.
    private Optional<String> denial() {
        if (isRelayedContainer()) {
            return Optional.empty();
        }
        if (relay.isEmpty() || origin != Origin.THIS_HOST || !remote.isLoopbackAddress()) {
            return Optional.of(
                    "not allowed from %s, only from loopback. Forward the port to localhost on the"
                                    .formatted(remote.getHostAddress())
                            + " peer's host. A container needs register-allow and relay = module.");
        }
        return relay.get().allowsRemoteAccess()
                ? Optional.empty()
                : Optional.of(
                        "not allowed: this peer has remote-access = false. Set remote-access = true in its"
                                + " configuration and restart it, or use another host.");
    }

    private static byte[] reply(Frame frame, Request.Connect request, Handover.Outcome what) {
        Answer answer =
                switch (what) {
                    case JOINED ->
                            request.mode() == Request.Connect.Mode.PLAIN
                                    ? new Answer.Done()
                                    : Answer.Connected.PLAIN;
                    case STREAM -> Answer.Connected.STREAM;
                    case ENDED -> Answer.Connected.ENDED;
                    case NOT_REACHED ->
                            Answer.Failure.of(
                                    ErrorCode.REFUSED,
                                    "the peer cannot connect to the node's port. Run 'epmesh doctor"
                                            + " %s' on the peer's host.".formatted(request.node()));
                };
        return MeshCodec.encodeAnswer(frame.type(), frame.request(), answer).encode();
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
