package io.epmesh.core.session;

import static io.epmesh.base.Waits.HANG_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.report.ConfigurationProblem;
import io.epmesh.api.session.Frame;
import io.epmesh.api.session.MeshCodec;
import io.epmesh.api.session.NameCalls;
import io.epmesh.api.session.NodeCalls;
import io.epmesh.api.session.Nothing;
import io.epmesh.api.session.Request;
import io.epmesh.api.session.SessionHello;
import io.epmesh.api.session.TokenCalls;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.watch.NameUpdate;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/// A client that registers as a node over a session with a running peer, as Erlang's does.
public final class RegisteringClient implements AutoCloseable {
    private final Socket socket;
    private final DataInputStream in;

    /// The peer's answer.
    ///
    /// @param creation the one that the node must use; empty if refused
    /// @param resume the secret; empty if refused
    public record Outcome(Optional<Long> creation, String resume) {}

    /// Opens a session.
    ///
    /// @param port of the peer on 127.0.0.1
    /// @throws IOException if no peer answers
    public RegisteringClient(int port) throws IOException {
        this(port, "");
    }

    /// Opens a session.
    ///
    /// @param port of the peer on 127.0.0.1
    /// @param node full name of the client
    /// @throws IOException if no peer answers
    public RegisteringClient(int port, String node) throws IOException {
        socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), port);
        socket.setSoTimeout(HANG_MILLIS);
        in = new DataInputStream(socket.getInputStream());
        SessionHello hello = new SessionHello(MeshCodec.VERSION, MeshCodec.VERSION, node, "", 0);
        socket.getOutputStream().write(MeshCodec.encodeHello(hello));
        read();
    }

    /// Registers, and waits for the answer.
    ///
    /// @param node full or short name
    /// @param port distribution port
    /// @param creation the one that the node has, if any
    /// @param resume the secret of its last registration, if any
    /// @return the answer
    /// @throws IOException if there is none
    public Outcome register(String node, int port, Optional<Long> creation, Optional<String> resume)
            throws IOException {
        Request request =
                Request.of(
                        NodeCalls.REGISTER,
                        new NodeCalls.Register(
                                node,
                                port,
                                'M',
                                NodeEntry.Protocol.MODERN,
                                creation,
                                resume,
                                Optional.empty()));
        return ask(request) instanceof NodeCalls.Registered registered
                ? new Outcome(Optional.of(registered.creation()), registered.resume())
                : new Outcome(Optional.empty(), "");
    }

    /// Gets the right to write.
    public void authorize(String token) throws IOException {
        var challenge = (TokenCalls.Challenge) ask(Request.of(TokenCalls.CHALLENGE));
        var terms =
                new TokenCalls.Terms(
                        token,
                        challenge.nonce(),
                        (InetSocketAddress) socket.getLocalSocketAddress(),
                        (InetSocketAddress) socket.getRemoteSocketAddress());
        var _ = ask(Request.of(TokenCalls.PROVE, terms.clientsProof()));
    }

    /// {@return whether the peer takes this report}
    public boolean reports(ConfigurationProblem problem) throws IOException {
        return ask(Request.of(NodeCalls.PROBLEMS, List.of(problem))) instanceof Nothing;
    }

    /// Starts to watch all names, and returns the first update.
    public NameUpdate watch() throws IOException {
        Request request =
                Request.of(
                        NameCalls.WATCH, new NameCalls.Watch(Optional.empty(), Optional.empty()));
        return (NameUpdate) ask(request);
    }

    /// Waits for the next update after [#watch].
    public NameUpdate nextUpdate() throws IOException {
        return NameCalls.WATCH.decodeAnswer(answer());
    }

    /// Sends a request, and returns its answer as [Request#answer] does.
    public Object ask(Request request) throws IOException {
        socket.getOutputStream().write(request.encode(1).encode());
        return Request.answer(request.call(), answer());
    }

    private Frame answer() throws IOException {
        Frame frame = read();
        assertThat(frame.request()).as("the request number").isEqualTo(1);
        return frame;
    }

    /// {@return the session's connection}
    public Socket socket() {
        return socket;
    }

    private Frame read() throws IOException {
        byte[] bytes = new byte[Frame.checkLength(in.readInt(), Frame.MAX_ANSWER)];
        in.readFully(bytes);
        return Frame.decode(ByteBuffer.wrap(bytes));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
