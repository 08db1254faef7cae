package io.epmesh.core.session;

import io.epmesh.api.session.ErrorCode;
import io.epmesh.api.session.Failure;
import io.epmesh.api.session.NodeCalls;
import io.epmesh.core.lookup.StreamPort;
import io.epmesh.core.mesh.MappingCheck;
import io.epmesh.epmd.nodes.Refusal;
import io.epmesh.epmd.nodes.RegistrationHolder;
import io.epmesh.epmd.protocol.EpmdRequest.Alive2;
import io.epmesh.epmd.protocol.Extra;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.names.FullName;
import io.netty.channel.ChannelFuture;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.sql.Connection;
import java.util.HexFormat;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/// The registration of a session's client, which ends with the session. Owned by the session's
/// event loop.
///
/// There is no grace period, because a closed connection is the first sign that a node has died.
/// Each registration has a secret, with which a reconnecting client takes its name back if the peer
/// has not yet noticed that the old session is dead.
final class SessionRegistration implements RegistrationHolder {
    private static final SecureRandom RANDOM = new SecureRandom();

    private final NodeCalls.Register request;
    private final SessionReply<NodeCalls.Registered> reply;
    private final Session session;
    private final NodeHandlers shared;
    private final Alive2 alive;
    private final Optional<String> host;
    private final Optional<StreamPort> streamPort;
    private final String secret = newSecret();

    /// Completes with the task that answers the request.
    private final CompletableFuture<Runnable> answer = new CompletableFuture<>();

    private Optional<StoppingNodes.Node> stopQuery = Optional.empty();
    private Runnable removeStreamPort = () -> {};
    private OptionalLong grantedCreation = OptionalLong.empty();
    private boolean ended;

    /// @throws IllegalArgumentException if an argument is not valid
    SessionRegistration(
            NodeCalls.Register request,
            SessionReply<NodeCalls.Registered> reply,
            NodeHandlers shared) {
        this.request = request;
        this.reply = reply;
        this.session = reply.session();
        this.shared = shared;
        this.streamPort =
                request.streams()
                        .map(it ->
                                new StreamPort(
                                        new InetSocketAddress(session.remote(), it.port()),
                                        it.ticket()));
        String node = request.node();
        boolean full = node.indexOf('@') >= 0;
        FullName checked = FullName.parse(full ? node : node + "@host");
        session.registeredAs = Optional.of(node);
        this.host = full ? Optional.of(checked.host()) : Optional.empty();
        if (request.creation().equals(Optional.of(0L))) {
            throw new IllegalArgumentException("creation: 0 (expected: 1..4294967295)");
        }
        NodeName name = new NodeName(checked.name());
        this.alive =
                new Alive2(
                        full ? session.registrar.nameFor(name, checked.host()) : name,
                        new PortInfo(
                                request.port(),
                                request.nodeType(),
                                request.protocol().protocol(),
                                request.protocol().highestVersion(),
                                request.protocol().lowestVersion(),
                                Extra.NONE));
    }

    private static String newSecret() {
        byte[] bytes = new byte[16];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    void claim() {
        reply.when(answer, Runnable::run);
        shared.mesh().localNodes().expect(alive.name().value(), session.cluster);
        session.registrar.claim(alive, this);
    }

    /// {@return the registered name, while this session holds it}
    Optional<String> heldName() {
        return Optional.of(alive.name().value()).filter(_ -> !ended && grantedCreation.isPresent());
    }

    /// Present after the registration, if the client answers a stopping peer.
    Optional<StoppingNodes.Node> stopQuery() {
        return stopQuery;
    }

    @Override
    public Optional<String> host() {
        return host;
    }

    @Override
    public Optional<String> resume() {
        return request.resume();
    }

    @Override
    public boolean takesStreams() {
        return streamPort.isPresent();
    }

    @Override
    public OptionalLong creation() {
        return request.creation().map(OptionalLong::of).orElse(OptionalLong.empty());
    }

    @Override
    public void granted(Registration granted) {
        addStreamPort(new InetSocketAddress(session.remote(), request.port()));
        if (session.hello.answersStopQuery()) {
            stopQuery = Optional.of(shared.stopping().add(request.node(), session.channel()));
        }
        long creation = granted.ownCreation().orElse(granted.creation());
        grantedCreation = OptionalLong.of(creation);
        record(Optional.empty());
        shared.mesh().localNodes().report(alive.name().value(), session.cluster);
        answer.complete(() -> reply.now(new NodeCalls.Registered(creation, secret)));
    }

    /// Reports that a node has answered at the endpoint of its mapping. If it is this session's
    /// node, it is listed there from now on, so that its two entries describe the same endpoint.
    void found(MappingCheck.Client node, InetSocketAddress endpoint) {
        if (!ended
                && request.node().equals(node.node().toString())
                && grantedCreation.equals(OptionalLong.of(node.creation()))
                && shared.mesh().localNodes().publishAt(alive.name().value(), endpoint)) {
            addStreamPort(endpoint);
        }
    }

    private void addStreamPort(InetSocketAddress distribution) {
        removeStreamPort.run();
        streamPort.ifPresent(it ->
                removeStreamPort = shared.hooks().registered(request.node(), distribution, it));
    }

    @Override
    public void refused(Refusal reason) {
        ended = true;
        Failure failure =
                switch (reason) {
                    case TAKEN ->
                            Failure.of(
                                    ErrorCode.TAKEN,
                                    "node name: %s (expected: a name that is not in use on this"
                                                    .formatted(alive.name())
                                            + " host)");
                    case FULL, OVER_SHARE -> Failure.of(ErrorCode.LIMIT, reason.toString());
                    case NOT_ALLOWED ->
                            Failure.of(
                                    ErrorCode.NOT_ALLOWED,
                                    "not allowed to register nodes from this host. Add its address"
                                            + " or network to register-allow on the peer.");
                };
        record(Optional.of(failure));
        answer.complete(() -> {
            session.registration = Optional.empty();
            reply.fail(failure);
        });
    }

    /// Records whether the node was refused, so that `epmesh doctor` can report it.
    private void record(Optional<Failure> refusal) {
        shared.mesh().localNodes().expect(alive.name().value(), Optional.empty());
        shared.refused().answered(request.node(), session.remote(), refusal);
        shared.refused().dropMapped(request.node(), session.remote(), shared.mesh());
    }

    @Override
    public void stopped() {
        ChannelFuture _ = session.channel().close();
        end();
    }

    @Override
    public Optional<Connection> connection() {
        return Connection.of(session.channel().remoteAddress(), session.channel().localAddress());
    }

    @Override
    public Optional<String> secret() {
        return Optional.of(secret);
    }

    /// Gives up the name.
    void end() {
        if (ended) {
            return;
        }
        ended = true;
        shared.mesh().localNodes().expect(alive.name().value(), Optional.empty());
        removeStreamPort.run();
        session.registrar.release(alive.name(), this);
    }
}
