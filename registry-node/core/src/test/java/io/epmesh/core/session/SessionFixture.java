package io.epmesh.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.Samples;
import io.epmesh.api.Tokens;
import io.epmesh.api.config.Operator;
import io.epmesh.api.config.Setting;
import io.epmesh.api.session.Call;
import io.epmesh.api.session.ErrorCode;
import io.epmesh.api.session.Failure;
import io.epmesh.api.session.Frame;
import io.epmesh.api.session.MeshCodec;
import io.epmesh.api.session.Request;
import io.epmesh.api.session.SessionHello;
import io.epmesh.api.session.Welcome;
import io.epmesh.core.mesh.FakeMesh;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/// A session over an embedded channel, with a fake mesh.
public abstract class SessionFixture {
    protected static final Setting SETTING = new Setting("http", "off", "flag --http");

    protected final FakeMesh mesh;
    protected final EmbeddedChannel channel = new AddressedChannel("192.0.2.1");
    protected Operator operator = Tokens.OPERATOR;
    @TempDir private Path directory;
    protected boolean local = true;
    protected String peer = Samples.ID_1;

    /// The call of the last request with each number.
    private final Map<Long, Call<?, ?>> calls = new HashMap<>();

    protected SessionFixture() {
        this(new FakeMesh());
    }

    protected SessionFixture(FakeMesh mesh) {
        this.mesh = mesh;
    }

    @AfterEach
    protected void nothingIsLeft() {
        assertThat(channel.finish()).isFalse();
    }

    protected Operator operator() throws IOException {
        Path file = Files.writeString(directory.resolve("operator"), "0123456789abcdef\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        return Operator.read(file);
    }

    protected void sessionsOf(List<Setting> settings, int times) {
        List<Setting> many = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            many.addAll(settings);
        }
        accept(
                new MeshSessions(
                        mesh,
                        mesh.hooks(),
                        () -> Welcome.of(peer, "epmesh", "0.1.0"),
                        () -> many,
                        new SessionAccess(_ -> true, _ -> true, operator)),
                channel,
                SessionHello.of(""));
    }

    protected MeshSessions sessions() {
        return new MeshSessions(
                mesh,
                mesh.hooks(),
                () -> Welcome.of(peer, "epmesh", "0.1.0"),
                () -> List.of(SETTING),
                new SessionAccess(_ -> local, _ -> true, operator));
    }

    protected void open(SessionHello hello) {
        accept(sessions(), channel, hello);
    }

    protected static void accept(
            MeshSessions sessions, EmbeddedChannel channel, SessionHello hello) {
        ByteBuf first = Unpooled.wrappedBuffer(MeshCodec.encodeHello(hello));
        FakeRegistrar registrar = new FakeRegistrar();
        registrar.allowed = false; // like most clients on other hosts
        sessions.accepted(channel, first.slice(2, first.readableBytes() - 2), registrar);
        first.release();
    }

    protected void welcome() {
        open(SessionHello.of(operator.token()));
        MeshCodec.decodeWelcome(read());
    }

    protected void send(long number, Request request) {
        calls.put(number, request.call());
        in(request.encode(number));
    }

    protected void sendByteByByte(long number, Request request) {
        calls.put(number, request.call());
        for (byte b : request.encode(number).encode()) {
            assertThat(channel.outboundMessages()).isEmpty();
            channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {b}));
        }
    }

    protected void in(Frame frame) {
        channel.writeInbound(Unpooled.wrappedBuffer(frame.encode()));
    }

    protected Frame read() {
        ByteBuf bytes = channel.readOutbound();
        assertThat(bytes).isNotNull();
        return frame(bytes);
    }

    protected static Frame frame(ByteBuf bytes) {
        try {
            assertThat(bytes.readInt()).isEqualTo(bytes.readableBytes());
            return Frame.decode(bytes.nioBuffer());
        } finally {
            bytes.release();
        }
    }

    protected Object answer(long request) {
        Frame frame = read();
        assertThat(frame.request()).isEqualTo(request);
        return answer(frame);
    }

    protected Object answer(Frame frame) {
        return Request.answer(Objects.requireNonNull(calls.get(frame.request())), frame);
    }

    protected static Failure failure(Frame frame, long request) {
        assertThat(frame.request()).isEqualTo(request);
        return Failure.decode(frame);
    }

    protected static void assertFailure(Frame frame, long request, ErrorCode code, String text) {
        assertThat(failure(frame, request)).isEqualTo(Failure.of(code, text));
    }
}
