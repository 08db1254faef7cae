package io.epmesh.addon.relay;

import io.epmesh.addon.relay.api.CableCalls;
import io.epmesh.addon.relay.api.CableCalls.Connect;
import io.epmesh.addon.relay.api.CableCalls.Connected;
import io.epmesh.addon.relay.api.CableCalls.Mode;
import io.epmesh.addon.relay.api.Endpoint;
import io.epmesh.addon.relay.api.Rules;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.addon.relay.proxy.ConnectMode;
import io.epmesh.addon.relay.proxy.Handover;
import io.epmesh.api.session.Call;
import io.epmesh.api.session.ErrorCode;
import io.epmesh.api.session.Failure;
import io.epmesh.api.session.Frame;
import io.epmesh.api.session.MeshCodec;
import io.epmesh.api.session.Welcome;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.ShellLine;
import io.epmesh.core.lookup.StreamPort;
import io.epmesh.core.session.Handlers;
import io.epmesh.core.session.Session;
import io.epmesh.core.session.Session.Origin;
import io.epmesh.core.session.SessionHooks;
import io.epmesh.core.session.SessionReply;
import io.epmesh.names.FullName;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/// The relay's part in a session. The client learns where to connect to a node, or the session's
/// connection becomes a cable. Only a client on this host can reach the relay's loopback listeners.
public record RelaySessions(PeerRelay relay, Rules rules) implements SessionHooks {
    @Override
    public void addHandlers(Handlers handlers) {
        new RuleHandlers(rules).addTo(handlers);
        handlers.add(
                        CableCalls.ROUTE,
                        (it, reply) -> reply.when(route(it, reply.session()), reply::now))
                .after((it, session) -> session.pendingName(it.node()));
        handlers.add(
                        CableCalls.LISTEN,
                        (it, reply) -> reply.when(listen(it, reply.session()), reply::now))
                .after((it, session) -> session.pendingName(it.node()));
        handlers.add(CableCalls.CONNECT, this::connect).after(this::beforeConnect);
    }

    @Override
    public long features(Session session) {
        return (relay.isOn() ? Welcome.ASK_FOR_ROUTES : 0)
                | (isRelayedContainer(session) ? Welcome.CONNECT_THROUGH_PEER : 0);
    }

    @Override
    public Runnable registered(String node, InetSocketAddress distribution, StreamPort streamPort) {
        return relay.streamPorts().add(node, distribution, streamPort);
    }

    private boolean isRelayedContainer(Session session) {
        return session.origin() == Origin.CONTAINER && relay.carriesClients();
    }

    private boolean isRelayedHere(Session session) {
        return session.origin() == Origin.THIS_HOST && relay.isOn();
    }

    private CompletionStage<Optional<Endpoint>> route(CableCalls.Route request, Session session) {
        Optional<Endpoint> onLoopback =
                FullName.read(request.node())
                        .filter(_ ->
                                session.origin() != Origin.THIS_HOST || !relay.carriesClients())
                        .flatMap(name -> relay.onLoopbackOf(session.remote(), name));
        if (onLoopback.isPresent()) {
            return CompletableFuture.completedFuture(onLoopback);
        }
        if (!isRelayedHere(session)) {
            return CompletableFuture.completedFuture(
                    session.lookup(request.node()).flatMap(Endpoint::of));
        }
        boolean mayConnect = session.takesStreams() || denial(session).isEmpty();
        InetAddress loopback =
                switch (request.family()) {
                    case IPV4 -> Addresses.LOOPBACK_V4;
                    case IPV6 -> Addresses.LOOPBACK_V6;
                };
        return relay.endpoint(request.node(), session.node(), loopback)
                .thenApply(found -> mayConnect ? found : found.map(Endpoint::withoutStreams));
    }

    private CompletionStage<Optional<Endpoint>> listen(CableCalls.Listen request, Session session) {
        if (!isRelayedContainer(session)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        InetAddress local = ((InetSocketAddress) session.channel().localAddress()).getAddress();
        Optional<String> source = FullName.read(request.source()).map(FullName::toString);
        return relay.listenFor(session.remote(), local, request.node(), source);
    }

    /// What a request to connect must wait for, if anything: the probe for a new target node's full
    /// name, and the check that the client really listens on its stream port.
    private Optional<CompletionStage<Void>> beforeConnect(Connect request, Session session) {
        Optional<StreamPort> port = ownPort(request, session);
        return Stream.concat(
                        session.pendingName(request.node()).stream(),
                        port.flatMap(relay::prove).stream())
                .reduce((name, proof) -> name.thenCompose(_ -> proof));
    }

    /// Gives the session's connection to the relay, which answers the request. This must be the
    /// session's only request, because the socket then carries the node's traffic. If the request
    /// is refused, the session continues.
    private void connect(Connect request, SessionReply<Optional<Connected>> reply) {
        if (!reply.isOnlyRequest()) {
            throw new IllegalArgumentException(
                    "connect: with other requests (expected: as the only one of its session)");
        }
        Session session = reply.session();
        Optional<Connected> ruled = byRules(request, session);
        if (ruled.isPresent()) {
            reply.now(ruled);
            return;
        }
        boolean isLocalNode =
                ownPort(request, session).filter(relay.streamPorts()::isProved).isPresent();
        Optional<String> denial = denial(session).filter(_ -> !isLocalNode);
        if (denial.isPresent()) {
            reply.fail(ErrorCode.NOT_ALLOWED, denial.get());
            return;
        }
        ConnectMode purpose =
                switch (request.mode()) {
                    case PLAIN, ASK_RULES -> ConnectMode.PLAIN;
                    case OPEN_STREAM -> ConnectMode.OPEN_STREAM;
                    case RESUME_STREAM -> ConnectMode.RESUME_STREAM;
                };
        long number = reply.number();
        switch (relay.forward(
                session.channel(),
                session.node(),
                new PeerRelay.CableRequest(request.node(), purpose, isLocalNode),
                reply::detach,
                outcome -> answer(number, request, outcome).encode())) {
            case TAKEN -> {}
            case NO_ADDRESS ->
                    reply.fail(
                            ErrorCode.REFUSED,
                            "the node accepts no connections, or the mesh has no address for it.");
            case NO_SUCH_NODE ->
                    reply.fail(
                            ErrorCode.REFUSED,
                            "the mesh has no such node. List its nodes with 'epmesh names' or"
                                    + " epmesh:names().");
        }
    }

    /// The stream port that this local client has registered, if the request carries that port's
    /// ticket (its secret).
    private Optional<StreamPort> ownPort(Connect request, Session session) {
        return isRelayedHere(session)
                ? relay.streamPorts()
                        .ofClient(session.node(), session.remote())
                        .filter(it -> request.ticket().filter(it::hasTicket).isPresent())
                : Optional.empty();
    }

    /// Answers a request about a paused stream from the rules alone, where possible: a reset ends
    /// the stream, and a stall postpones it. This needs no access check, because any session may
    /// read the rules.
    private Optional<Connected> byRules(Connect request, Session session) {
        boolean onlyAsks = request.mode() == Mode.ASK_RULES;
        if (!onlyAsks && request.mode() != Mode.RESUME_STREAM) {
            return Optional.empty();
        }
        Treatment now = relay.treatment(session.node(), request.node());
        if (now.equals(Treatment.RESET)) {
            return Optional.of(Connected.ENDED);
        }
        return onlyAsks || now.stalls() ? Optional.of(Connected.LATER) : Optional.empty();
    }

    /// Why a client gets no cable; empty if it does.
    private Optional<String> denial(Session session) {
        if (isRelayedContainer(session)) {
            return Optional.empty();
        }
        if (session.origin() != Origin.THIS_HOST || !session.remote().isLoopbackAddress()) {
            return Optional.of(
                    "not allowed from %s, only from loopback. Forward the port to localhost on the"
                                    .formatted(session.remote().getHostAddress())
                            + " peer's host. A container needs register-allow and relay = module.");
        }
        return relay.allowsRemoteAccess()
                ? Optional.empty()
                : Optional.of(
                        "not allowed: this peer has remote-access = false. Set remote-access = true in its"
                                + " configuration and restart it, or use another host.");
    }

    private static Frame answer(long number, Connect request, Handover.Outcome outcome) {
        Call<Connect, Optional<Connected>> call = CableCalls.CONNECT;
        return switch (outcome) {
            case DELAYED -> MeshCodec.encodeDelay(number, Handover.DELAY);
            case JOINED ->
                    call.encodeAnswer(
                            number,
                            Optional.of(Connected.PLAIN).filter(_ -> request.mode() != Mode.PLAIN));
            case STREAM -> call.encodeAnswer(number, Optional.of(Connected.STREAM));
            case ENDED -> call.encodeAnswer(number, Optional.of(Connected.ENDED));
            case NOT_REACHED, PORT_CLOSED ->
                    Failure.of(
                                    outcome == Handover.Outcome.PORT_CLOSED
                                            ? ErrorCode.PORT_CLOSED
                                            : ErrorCode.REFUSED,
                                    "the peer cannot connect to the node's port. Run "
                                            + ShellLine.advice("epmesh doctor", request.node())
                                            + " on the peer's host.")
                            .encode(number);
        };
    }
}
