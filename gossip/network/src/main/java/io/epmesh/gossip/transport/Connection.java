package io.epmesh.gossip.transport;

import io.epmesh.gossip.transport.DialFailure.Step;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// One connection between two peers, and the last handler of its pipeline. Owned by the event loop.
///
/// ```
/// caller: TLS  hello  frame …  goodbye        frame   = length:4 payload
/// called: TLS  hello  frame …  goodbye        goodbye = a frame of length 0
/// ```
///
/// The caller does not wait for the other hello. A goodbye is answered by a goodbye, so that no
/// frame is lost.
final class Connection extends ChannelInboundHandlerAdapter {
    static final int MAX_FRAME_BYTES = 1 << 20;

    /// A connection that is idle for this long is closed. Connections to neighbours stay, since
    /// they carry probes far more often.
    static final int IDLE_SECONDS = 30;

    /// Limits the unsent bytes in the kernel's socket buffer (`TCP_NOTSENT_LOWAT`), since a probe
    /// has to wait behind all of them.
    private static final long UNSENT_BYTES = 128 << 10;

    /// The minimum wait for a reply before sent data counts as unacknowledged. Without `TCP_INFO`,
    /// this wait alone decides. It is shorter than a probe's timeout, so the ping after the first
    /// timeout detects the failure.
    private static final long REPLY_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    private static final int MAX_UNFLUSHED = 256;

    /// The name of the first handler that sees clear text.
    private static final String ABOVE_TLS = "above-tls";

    /// Receives the events of connections.
    interface Owner {
        /// TLS, if any, is done. Returns whether the connection may be used.
        boolean opened(Connection connection);

        /// The other side has sent its hello.
        void helloReceived(Connection connection);

        void received(Connection connection, byte[] frame);

        /// One side has said goodbye, so no more frames may be sent on the connection.
        void retired(Connection connection);

        /// The connection has ended without a goodbye, or could not be opened.
        void lost(Connection connection, Throwable cause);
    }

    private enum State {
        CONNECTING,
        SECURING,
        OPEN,
        RETIRING,
        CLOSED
    }

    /// The address that this peer dialled; null if the other side called.
    final @Nullable InetSocketAddress dialled;

    /// The peer to which the last frame on this connection was addressed.
    @Nullable Destination addressee;

    private final Hello own;
    private final Owner owner;
    private final SendQueue queue;
    private final LongSupplier nanoTime;
    private State state = State.CONNECTING;
    private long openedAt;
    private @Nullable Channel channel;
    private @Nullable MeshKey presentedKey;
    private @Nullable Hello other;
    private boolean sent;
    private boolean received;

    /// Since when this peer has been waiting for the other host: from the dial, or from the first
    /// frame that it sent after the last one that arrived.
    private OptionalLong waitingSince;

    private int goodbyes;

    Connection(
            Hello own,
            @Nullable InetSocketAddress dialled,
            Backlog backlog,
            LongSupplier nanoTime,
            Owner owner) {
        this.own = own;
        this.dialled = dialled;
        this.queue = new SendQueue(backlog);
        this.owner = owner;
        this.nanoTime = nanoTime;
        this.waitingSince = OptionalLong.of(nanoTime.getAsLong());
    }

    /// Builds the pipeline once TCP has connected. It is not built earlier, so that a failed
    /// attempt costs only a socket.
    void connected(
            Channel connected,
            Optional<Tls> tls,
            AnswerTimeout answerTimeout,
            Duration unacknowledged,
            GossipPort.Listener listener) {
        channel = connected;
        state = State.SECURING;
        presentedKey = tls.map(Tls::key).orElse(null);
        connected
                .config()
                .setWriteBufferWaterMark(
                        new WriteBufferWaterMark(MAX_FRAME_BYTES / 2, MAX_FRAME_BYTES));
        if (connected instanceof EpollSocketChannel socket && socket.isActive()) {
            socket.config().setTcpNotSentLowAt(UNSENT_BYTES);
            connected.pipeline().addLast(new TcpWatch(socket, unacknowledged, listener));
        }
        connected
                .pipeline()
                .addLast(ABOVE_TLS, new FlushConsolidationHandler(MAX_UNFLUSHED, true))
                .addLast(new HelloDecoder(own.mesh()))
                .addLast(
                        new LengthFieldBasedFrameDecoder(
                                MAX_FRAME_BYTES, 0, Integer.BYTES, 0, Integer.BYTES))
                .addLast(new IdleStateHandler(2 * IDLE_SECONDS, 0, IDLE_SECONDS))
                .addLast(this);
        if (tls.isPresent()) {
            SslHandler handler =
                    dialled == null
                            ? tls.get().accepting(connected)
                            : tls.get().opening(connected, answerTimeout);
            connected.pipeline().addBefore(ABOVE_TLS, null, handler);
        } else {
            open();
        }
    }

    Channel channel() {
        return Objects.requireNonNull(channel, "not connected yet");
    }

    /// The hello of the other side, once it has arrived.
    Optional<Hello> other() {
        return Optional.ofNullable(other);
    }

    boolean hasHello() {
        return other != null;
    }

    boolean isOpen() {
        return state == State.OPEN;
    }

    boolean hasBeenOpenFor(long nanos) {
        return isOpen() && nanoTime.getAsLong() - openedAt > nanos;
    }

    /// Whether the TLS handshake is still running, more than `nanos` after this connection was
    /// created.
    boolean hasBeenSecuringFor(long nanos) {
        return state == State.SECURING && nanoTime.getAsLong() - waitingSince.orElseThrow() > nanos;
    }

    /// Whether this peer authenticated on this connection with the current certificate of `key`.
    /// False after a key rotation.
    boolean presents(MeshKey key) {
        return presentedKey != null && presentedKey.hasIdentityOf(key);
    }

    Step step() {
        return switch (state) {
            case CONNECTING -> Step.CONNECT;
            case SECURING -> Step.TLS;
            case OPEN, RETIRING, CLOSED -> Step.ANSWER;
        };
    }

    /// Whether this peer has sent a frame on this connection.
    boolean hasSent() {
        return sent;
    }

    boolean hasReceived() {
        return received;
    }

    /// Whether the other host's kernel seems not to get what this peer sends. A peer that is merely
    /// busy or frozen still has its packets acknowledged, or closes its window.
    boolean isUnacknowledged() {
        if (waitingSince.isEmpty()
                || nanoTime.getAsLong() - waitingSince.getAsLong() < REPLY_NANOS) {
            return false;
        }
        if (channel instanceof EpollSocketChannel socket && socket.isActive()) {
            return TcpWatch.state(socket.tcpInfo()).isUnacknowledged();
        }
        return state != State.SECURING;
    }

    void send(byte[] frame) {
        if (waitingSince.isEmpty()) {
            waitingSince = OptionalLong.of(nanoTime.getAsLong());
        }
        sent = true;
        queue.add(frame);
    }

    /// Sends the frames that wait, then says goodbye.
    void retire() {
        if (isOpen()) {
            state = State.RETIRING;
            owner.retired(this);
            queue.whenDrained(() -> {
                var _ = channel().writeAndFlush(Unpooled.copyInt(0)).addListener(_ -> goodbye());
            });
        }
    }

    /// Counts a goodbye of either side, and closes after the last one.
    private void goodbye() {
        goodbyes++;
        if (goodbyes >= 2) {
            var _ = channel().close();
        }
    }

    /// Ends the connection at once. Only the first cause counts.
    void end(Throwable cause) {
        if (state != State.RETIRING && state != State.CLOSED) {
            owner.lost(this, cause);
        }
        state = State.CLOSED;
        queue.clear();
        if (channel != null) {
            var _ = channel.close();
        }
    }

    private void open() {
        if (!owner.opened(this)) {
            end(new SSLException("its key is no longer trusted"));
            return;
        }
        state = State.OPEN;
        openedAt = nanoTime.getAsLong();
        if (dialled != null) {
            sendHello();
        }
    }

    private void sendHello() {
        ByteBuf hello = channel().alloc().buffer(Hello.LENGTH);
        own.encode(hello);
        var _ = channel().writeAndFlush(hello);
        queue.open(channel());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        try {
            if (state == State.CLOSED) {
                return;
            }
            waitingSince = OptionalLong.empty();
            if (message instanceof Hello hello) {
                other = hello;
                if (dialled == null) {
                    sendHello();
                }
                owner.helloReceived(this);
            } else if (message instanceof ByteBuf frame && frame.isReadable()) {
                received = true;
                owner.received(this, ByteBufUtil.getBytes(frame));
            } else {
                retire();
                goodbye();
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake && state == State.SECURING) {
            if (handshake.isSuccess()) {
                open();
            } else {
                // The TLS handler sends its alert, and then closes the channel itself.
                owner.lost(this, handshake.cause());
                state = State.CLOSED;
            }
        } else if (event instanceof IdleStateEvent idle) {
            if (idle.state() == IdleState.ALL_IDLE) {
                retire();
            } else {
                end(new IOException("it stays silent"));
            }
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        end(new ClosedChannelException());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        end(cause);
    }
}
