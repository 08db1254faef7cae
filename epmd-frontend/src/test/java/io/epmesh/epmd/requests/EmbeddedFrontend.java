package io.epmesh.epmd.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.epmd.RecordingDirectory;
import io.epmesh.epmd.Settings;
import io.epmesh.epmd.admission.Admission;
import io.epmesh.epmd.admission.EpmdLimits;
import io.epmesh.epmd.admission.PendingConnectionHandler;
import io.epmesh.epmd.admission.PendingConnections;
import io.epmesh.epmd.admission.RequestCounters;
import io.epmesh.epmd.protocol.FrameDecoder;
import io.epmesh.epmd.protocol.ProtocolViolation;
import io.epmesh.epmd.registry.HalfOpen;
import io.epmesh.epmd.registry.Registry;
import io.epmesh.epmd.sockets.Locality;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The server's handlers on two connections without sockets, with all rules relaxed. Closing it
/// checks that nothing is left over.
public final class EmbeddedFrontend implements AutoCloseable {
    private static final int PORT = 4369;

    /// A connection from this host.
    private static final class LocalChannel extends EmbeddedChannel {
        @Override
        protected SocketAddress localAddress0() {
            return new InetSocketAddress(InetAddress.getLoopbackAddress(), PORT);
        }

        @Override
        protected SocketAddress remoteAddress0() {
            return new InetSocketAddress(InetAddress.getLoopbackAddress(), 50_000);
        }
    }

    /// Collects bugs before the fault handler, which would only log them.
    private final class BugTrap extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            if (!(cause instanceof ProtocolViolation)) {
                bugs.add(cause);
            }
            ctx.fireExceptionCaught(cause);
        }
    }

    private final List<Throwable> bugs = new ArrayList<>();
    private final List<ByteBuf> sent = new ArrayList<>();
    private final List<LocalChannel> channels = List.of(new LocalChannel(), new LocalChannel());
    private final RequestCounters counters = new RequestCounters();
    private final PendingConnections pending =
            new PendingConnections(EpmdLimits.DEFAULTS, counters, System::nanoTime);
    final RecordingDirectory directory = new RecordingDirectory();
    final Registry registry =
            new Registry(
                    channels.getFirst().eventLoop(),
                    Settings.registrations(10, 1),
                    0,
                    directory,
                    new HalfOpen(Runnable::run, Runnable::run, Path.of("/nonexistent")));

    public EmbeddedFrontend() {

        RequestHandler requests =
                new RequestHandler(
                        registry,
                        directory,
                        new Admission(
                                new Locality(System::nanoTime),
                                List.of(),
                                Settings.AS_EPMD,
                                counters),
                        counters,
                        Map.of(),
                        true);
        for (LocalChannel channel : channels) {
            PendingConnections.Pending entry =
                    pending.enter(channel, InetAddress.getLoopbackAddress(), true).orElseThrow();
            channel.pipeline()
                    .addLast(
                            new PendingConnectionHandler(pending, entry),
                            new FrameDecoder(_ -> false),
                            requests,
                            new BugTrap(),
                            new FaultHandler(counters));
        }
    }

    public void send(int connection, byte[] bytes, int at, int length) {
        LocalChannel channel = channels.get(connection);
        if (channel.isOpen()) {
            ByteBuf piece = Unpooled.copiedBuffer(bytes, at, length);
            sent.add(piece);
            channel.writeInbound(piece);
            runTasks();
        }
    }

    public void halfClose(int connection) {
        LocalChannel channel = channels.get(connection);
        if (channel.isOpen()) {
            channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
            runTasks();
        }
    }

    private void runTasks() {
        for (LocalChannel channel : channels) {
            channel.runPendingTasks();
            for (ByteBuf reply = channel.readOutbound();
                    reply != null;
                    reply = channel.readOutbound()) {
                assertIsReply(reply);
                reply.release();
            }
        }
    }

    private static void assertIsReply(ByteBuf reply) {
        int size = reply.readableBytes();
        switch (reply.getByte(0)) {
            case 118 -> assertThat(size).isEqualTo(6);
            case 121 -> assertThat(size).isEqualTo(4);
            case 119 -> assertThat(size == 2 || size >= 14).isTrue();
            case 'O', 'N', 'S' -> assertThat(size).isBetween(2, 7);
            default -> assertThat(reply.getInt(0)).isEqualTo(PORT);
        }
    }

    @Override
    public void close() {
        for (LocalChannel channel : channels) {
            channel.close().syncUninterruptibly();
            runTasks();
            assertThat(channel.finish()).isFalse();
        }
        assertThat(bugs).isEmpty();
        assertThat(registry.table().isEmpty()).isTrue();
        assertThat(pending.size()).isZero();
        assertThat(sent).allMatch(piece -> piece.refCnt() == 0);
    }
}
