package io.epmesh.addon.relay.proxy;

import io.epmesh.core.lookup.StreamPort;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/// Performs the handshake with a [StreamPort], where a node's epmesh client accepts resumable
/// connections (streams). The handler removes itself after the answer. No other service gives that
/// answer, not even an echo server, so no [HandshakeCheck] is needed. Confined to the event loop.
///
/// ```
/// greeting  "epmesh-stream?" request:8 ticket
/// answer    "epmesh-stream!" accepted:8          1 yes, 2 too many streams, otherwise no
/// ```
final class StreamCall extends ByteToMessageDecoder {
    enum Greeting {
        ALIVE(0),
        OPEN(1),
        RESUME(2);

        private final int code;

        Greeting(int code) {
            this.code = code;
        }
    }

    enum Result {
        /// The client accepted the request. This is the only result that leaves the connection
        /// open.
        ACCEPTED,
        DECLINED,
        FULL,
        /// The port is closed, or belongs to something else now.
        ABSENT,
        /// Nothing came in time, or the host cannot be reached.
        SILENT
    }

    /// The connect timeout. It is short because a firewall may silently drop the attempt, and there
    /// must be time left to fall back to a non-resumable connection.
    private static final int CONNECT_MILLIS = 1_500;

    private static final String GREETING = "epmesh-stream?";
    private static final String ANSWER = "epmesh-stream!";

    private final String greeting;
    private final BiConsumer<Result, Channel> done;
    private boolean isOver;

    private StreamCall(String greeting, BiConsumer<Result, Channel> done) {
        this.greeting = greeting;
        this.done = done;
    }

    /// Connects to a stream port and sends the greeting.
    ///
    /// @param done called once with the result. Handlers that it adds to the channel receive the
    ///   bytes that follow the answer
    static void start(
            Bootstrap bootstrap,
            StreamPort port,
            Greeting requestType,
            Duration timeout,
            BiConsumer<Result, Channel> done) {
        StreamCall call = new StreamCall(GREETING + (char) requestType.code + port.ticket(), done);
        ChannelFuture connecting =
                bootstrap
                        .clone()
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                        .handler(call)
                        .connect(port.address());
        Channel channel = connecting.channel();
        if (!channel.isRegistered()) { // there is no socket, as when descriptors have run out
            call.end(channel, Result.SILENT);
            return;
        }
        var _ =
                channel.eventLoop()
                        .schedule(
                                () -> call.end(channel, Result.SILENT),
                                timeout.toNanos(),
                                TimeUnit.NANOSECONDS);
        connecting.addListener(future -> {
            if (!future.isSuccess()) {
                call.end(channel, isRefusal(future.cause()) ? Result.ABSENT : Result.SILENT);
            }
        });
    }

    private static boolean isRefusal(Throwable cause) {
        return cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        var _ =
                context.writeAndFlush(
                        Unpooled.copiedBuffer(greeting, StandardCharsets.US_ASCII),
                        context.voidPromise());
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        int length = Math.min(in.readableBytes(), ANSWER.length());
        if (!ANSWER.startsWith(in.toString(in.readerIndex(), length, StandardCharsets.US_ASCII))) {
            end(context.channel(), Result.ABSENT);
        } else if (in.readableBytes() > length) {
            Result result =
                    switch (in.skipBytes(length).readByte()) {
                        case 1 -> Result.ACCEPTED;
                        case 2 -> Result.FULL;
                        default -> Result.DECLINED;
                    };
            end(context.channel(), result);
            if (context.channel().isOpen()) {
                context.pipeline().remove(this);
            }
        }
    }

    /// The other side has closed.
    @Override
    protected void decodeLast(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        end(context.channel(), Result.ABSENT);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        end(context.channel(), Result.ABSENT);
    }

    private void end(Channel channel, Result result) {
        if (!isOver) {
            isOver = true;
            if (result != Result.ACCEPTED && channel.isRegistered()) {
                var _ = channel.close();
            }
            done.accept(result, channel);
        }
    }
}
