package io.epmesh.gossip.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.util.ReferenceCountUtil;
import java.net.ConnectException;
import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An outgoing connection: connecting, open, or over. While it connects, a few frames wait. Frames
/// are dropped while it is open and its buffer is full, and while it is over and may not be tried
/// again yet.
///
/// Bulk waits instead, up to the longest message: a state in many parts is of use only if all of
/// them arrive, and no link takes it at once. It is written as fast as the other side reads, a
/// little at a time, so that beats can overtake it. Owned by the event loop.
final class Outbound extends ChannelInboundHandlerAdapter {
    /// Frames that wait for one connection. There may be as many connections as peers.
    static final int MAX_WAITING = 64;

    /// Frames of this size or more are bulk: full parts of a message.
    static final int BULK_BYTES = 32 << 10;

    /// Bulk that may wait, in bytes: the longest message and its framing.
    static final long MAX_BULK_BYTES = 66L << 20;

    /// Bulk frames that are being written at a time.
    private static final int BULK_UNDER_WAY = 4;

    /// Pause after a failed attempt. It doubles with each further one.
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long LONGEST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Hello hello;
    private final PeerWarnings warnings;
    private final Consumer<End> lost;
    private final Queue<ByteBuf> waiting = new ArrayDeque<>();
    private final Queue<ByteBuf> bulk = new ArrayDeque<>();
    private long bulkBytes; // of the above
    private int bulkUnderWay;
    private @Nullable Channel channel; // null while connecting
    private OptionalLong usableSince = OptionalLong.empty(); // since the handshake, if there is one
    private boolean weEnded;
    private @Nullable End end; // once it is over
    private long overSince;
    private long retryNanos = RETRY_NANOS;

    /// How a connection ended, unless this peer ended it.
    enum End {
        /// Nothing listens there: the process is gone, and its host says so.
        REFUSED,
        /// It had worked, and was closed or broke. Another attempt shows why.
        CLOSED,
        /// It never worked, or not for long.
        UNREACHABLE
    }

    /// @param lost called once when the other end closed the connection, or could not be reached
    Outbound(Hello hello, PeerWarnings warnings, Consumer<End> lost) {
        this.hello = hello;
        this.warnings = warnings;
        this.lost = lost;
    }

    /// Follows the attempt to connect.
    void follow(ChannelFuture connecting) {
        var _ =
                connecting.addListener(
                        (ChannelFutureListener)
                                future -> {
                                    if (!future.isSuccess()) {
                                        end(endOf(future.cause()));
                                    }
                                });
    }

    private static End endOf(Throwable cause) {
        return cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException)
                ? End.REFUSED
                : End.UNREACHABLE;
    }

    /// Whether this connection is of no more use, and another may be tried.
    boolean isExpired() {
        return end != null && System.nanoTime() - overSince > retryNanos;
    }

    /// Whether it ended before it was of use, although something listened there.
    boolean wasUnreachable() {
        return end == End.UNREACHABLE && !weEnded;
    }

    /// Waits longer than the failed connection before this one, since a busy host fails more of
    /// them the more there are.
    void follows(Outbound before) {
        retryNanos = Math.min(2 * before.retryNanos, LONGEST_RETRY_NANOS);
    }

    /// The destination has sent something, so it may be reachable again.
    void lives() {
        retryNanos = RETRY_NANOS;
    }

    /// Writes a frame, or releases it.
    ///
    /// @return false if it was dropped
    boolean write(ByteBuf frame) {
        boolean taken =
                end == null
                        && (frame.readableBytes() < BULK_BYTES
                                ? writeNow(frame)
                                : writeInTurn(frame));
        if (!taken) {
            frame.release();
        }
        return taken;
    }

    private boolean writeNow(ByteBuf frame) {
        Channel open = channel;
        if (open == null) {
            return waiting.size() < MAX_WAITING && waiting.add(frame);
        }
        if (!open.isWritable()) {
            return false;
        }
        var _ = open.writeAndFlush(frame, open.voidPromise());
        return true;
    }

    private boolean writeInTurn(ByteBuf part) {
        if (bulkBytes + part.readableBytes() > MAX_BULK_BYTES) {
            return false;
        }
        bulk.add(part);
        bulkBytes += part.readableBytes();
        pump();
        return true;
    }

    /// Writes as much bulk as allowed at a time.
    private void pump() {
        Channel open = channel;
        while (open != null && bulkUnderWay < BULK_UNDER_WAY && !bulk.isEmpty()) {
            ByteBuf next = bulk.remove();
            bulkBytes -= next.readableBytes();
            bulkUnderWay++;
            var _ =
                    open.writeAndFlush(next)
                            .addListener(_ -> {
                                bulkUnderWay--;
                                pump();
                            });
        }
    }

    /// Says goodbye and closes.
    void close() {
        if (channel != null) {
            var _ = channel.writeAndFlush(Unpooled.copyInt(0));
        }
        abandon();
    }

    private void abandon() {
        weEnded = true;
        Channel open = channel;
        end(End.UNREACHABLE);
        if (open != null) {
            var _ = open.close();
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (end != null) {
            var _ = context.close();
            return;
        }
        channel = context.channel();
        if (context.pipeline().get(SslHandler.class) == null) {
            usableSince = OptionalLong.of(System.nanoTime());
        }
        ByteBuf greeting = context.alloc().buffer(Hello.LENGTH);
        hello.encode(greeting);
        var _ = context.write(greeting);
        for (ByteBuf frame : waiting) {
            var _ = context.write(frame);
        }
        waiting.clear();
        context.flush();
        pump();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ReferenceCountUtil.release(message); // the called peer sends nothing
        var _ = context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        boolean wasOfUse =
                usableSince.isPresent()
                        && System.nanoTime() - usableSince.getAsLong() > RETRY_NANOS;
        retryNanos = wasOfUse ? RETRY_NANOS : retryNanos;
        end(wasOfUse ? End.CLOSED : End.UNREACHABLE);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent) {
            close();
        } else if (event instanceof SslHandshakeCompletionEvent handshake
                && handshake.isSuccess()) {
            usableSince = OptionalLong.of(System.nanoTime());
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        warnings.failed(context.channel().remoteAddress(), cause);
        var _ = context.close(); // apart from that, only the end of the connection counts
    }

    private void end(End how) {
        if (end != null) {
            return;
        }
        end = how;
        overSince = System.nanoTime();
        channel = null;
        waiting.forEach(ByteBuf::release);
        waiting.clear();
        bulk.forEach(ByteBuf::release);
        bulk.clear();
        if (!weEnded) {
            lost.accept(how);
        }
    }
}
