package io.epmesh.node.session.server;

import io.epmesh.epmd.nodes.Refusal;
import io.epmesh.epmd.nodes.RegistrationHolder;
import io.epmesh.epmd.protocol.EpmdRequest.Alive2;
import io.epmesh.epmd.protocol.Extra;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.epmd.requests.Registrar;
import io.epmesh.node.session.protocol.Answer;
import io.epmesh.node.session.protocol.ErrorCode;
import io.epmesh.node.session.protocol.Request;
import io.epmesh.relay.destination.StreamPort;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.OptionalLong;

/// The registration of a session's client, which ends with the session. Owned by the session's
/// event loop.
///
/// There is no grace period, because a closed connection is the first sign that a node has died.
/// Each registration has a secret, with which a reconnecting client takes its name back if the peer
/// has not yet noticed that the old session is dead.
final class SessionRegistration implements RegistrationHolder {
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Request.Register request;
    private final Alive2 alive;
    private final Optional<String> host;
    private final Registrar registrar;
    private final Client client;
    private final NodeAccess nodes;
    private final Optional<StreamPort> streamPort;
    private final String secret = newSecret();

    private Runnable removeStreamPort = () -> {};
    private boolean ended;

    interface Client {
        /// Receives the answer to the request to register.
        void answered(Answer answer);

        /// Ends the session, and the registration with it.
        void ended();

        Optional<Connection> connection();
    }

    /// @throws IllegalArgumentException if an argument is not valid
    SessionRegistration(
            Request.Register request, Registrar registrar, NodeAccess nodes, Client client) {
        this.request = request;
        this.registrar = registrar;
        this.client = client;
        this.nodes = nodes;
        this.streamPort =
                request.streams()
                        .map(it ->
                                new StreamPort(
                                        new InetSocketAddress(nodes.remote(), it.port()),
                                        it.ticket()));
        String node = request.node();
        boolean full = node.indexOf('@') >= 0;
        var checked = io.epmesh.names.FullName.parse(full ? node : node + "@host");
        this.host = full ? Optional.of(checked.host()) : Optional.empty();
        if (request.creation().equals(Optional.of(0L))) {
            throw new IllegalArgumentException("creation: 0 (expected: 1..4294967295)");
        }
        NodeName name = new NodeName(checked.name());
        this.alive =
                new Alive2(
                        full ? registrar.nameFor(name, checked.host()) : name,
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
        registrar.claim(alive, this);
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
        if (streamPort.isPresent() && nodes.relay().isPresent()) {
            removeStreamPort =
                    nodes.relay()
                            .get()
                            .streamPorts()
                            .add(request.node(), request.port(), streamPort.get());
        }
        nodes.reports().registered(request.node());
        long creation = granted.ownCreation().orElse(granted.creation());
        client.answered(new Answer.Registered(creation, secret));
    }

    @Override
    public void refused(Refusal reason) {
        ended = true;
        client.answered(
                switch (reason) {
                    case TAKEN ->
                            Answer.Failure.of(
                                    ErrorCode.TAKEN,
                                    "node name: %s (expected: a name that is not in use on this"
                                                    .formatted(alive.name())
                                            + " host)");
                    case FULL, OVER_SHARE -> Answer.Failure.of(ErrorCode.LIMIT, reason.toString());
                    case NOT_ALLOWED ->
                            Answer.Failure.of(
                                    ErrorCode.NOT_ALLOWED,
                                    "not allowed to register nodes from this host. Add its address"
                                            + " or network to register-allow on the peer.");
                });
    }

    @Override
    public void stopped() {
        client.ended();
        end();
    }

    @Override
    public Optional<Connection> connection() {
        return client.connection();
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
        removeStreamPort.run();
        registrar.release(alive.name(), this);
    }
}
