package io.epmesh.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.Samples;
import io.epmesh.api.Tokens;
import io.epmesh.api.session.Call;
import io.epmesh.api.session.ErrorCode;
import io.epmesh.api.session.Failure;
import io.epmesh.api.session.Frame;
import io.epmesh.api.session.MeshCodec;
import io.epmesh.api.session.NameCalls;
import io.epmesh.api.session.Request;
import io.epmesh.api.session.SessionHello;
import io.epmesh.api.session.Welcome;
import io.epmesh.core.mesh.FakeMesh;
import io.epmesh.epmd.requests.Registrar;
import io.epmesh.names.watch.NameUpdate;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/// The client's side of a session, with a channel and a clock that a test controls.
final class SessionClient {
    private final EmbeddedChannel channel = new AddressedChannel("127.0.0.9");

    /// The call of the last request with each number.
    private final Map<Long, Call<?, ?>> calls = new HashMap<>();

    /// Opens a session that may write.
    SessionClient(FakeMesh mesh) {
        this(
                new MeshSessions(
                        mesh,
                        mesh.hooks(),
                        () -> Welcome.of(Samples.ID_1, "epmesh", "0.1.0"),
                        List::of,
                        new SessionAccess(_ -> true, _ -> true, Tokens.OPERATOR)),
                new FakeRegistrar());
    }

    /// Opens a session.
    SessionClient(MeshSessions sessions, Registrar registrar) {
        greet(sessions, registrar);
        MeshCodec.decodeWelcome(read());
    }

    private SessionClient() {}

    /// Opens a session that must be refused, and returns the error.
    static ErrorCode refused(MeshSessions sessions, Registrar registrar) {
        SessionClient client = new SessionClient();
        client.greet(sessions, registrar);
        ErrorCode error = client.error(0);
        assertThat(client.isOpen()).isFalse();
        client.close();
        return error;
    }

    private void greet(MeshSessions sessions, Registrar registrar) {
        channel.freezeTime();
        ByteBuf first =
                Unpooled.wrappedBuffer(
                        MeshCodec.encodeHello(SessionHello.of(Tokens.OPERATOR.token())));
        sessions.accepted(channel, first.slice(2, first.readableBytes() - 2), registrar);
        first.release();
    }

    void send(long number, Request request) {
        calls.put(number, request.call());
        channel.writeInbound(Unpooled.wrappedBuffer(request.encode(number).encode()));
    }

    /// Reads the next answer, and asserts that it has arrived and belongs to the given request.
    Object answer(long request) {
        return Request.answer(Objects.requireNonNull(calls.get(request)), read(request));
    }

    <A> A answer(long request, Call<?, A> call) {
        return call.decodeAnswer(read(request));
    }

    NameUpdate update(long request) {
        return answer(request, NameCalls.WATCH);
    }

    ErrorCode error(long request) {
        int code = Failure.decode(read(request)).code();
        for (ErrorCode each : ErrorCode.values()) {
            if (each.number() == code) {
                return each;
            }
        }
        throw new AssertionError(code);
    }

    boolean hasAnswer() {
        channel.runPendingTasks();
        return !channel.outboundMessages().isEmpty();
    }

    /// Lets time pass.
    void pass(long millis) {
        channel.runPendingTasks();
        channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
        channel.runPendingTasks();
    }

    /// Sets whether the client reads.
    void reads(boolean reads) {
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, reads);
        channel.runPendingTasks();
    }

    boolean isOpen() {
        return channel.isOpen();
    }

    void close() {
        channel.finishAndReleaseAll();
    }

    private Frame read(long request) {
        Frame frame = read();
        assertThat(frame.request()).isEqualTo(request);
        return frame;
    }

    private Frame read() {
        channel.runPendingTasks();
        ByteBuf bytes = channel.readOutbound();
        assertThat(bytes).isNotNull();
        try {
            assertThat(bytes.readInt()).isEqualTo(bytes.readableBytes());
            return Frame.decode(bytes.nioBuffer());
        } finally {
            bytes.release();
        }
    }
}
