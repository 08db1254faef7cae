package io.epmesh.addon.dns;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.timeout.ReadTimeoutException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Answers the datagrams and TCP frames of the DNS port. Owned by the thread `dns`; any thread may
/// read the counters.
@Sharable
final class QueryHandler extends SimpleChannelInboundHandler<Object> {
    private static final System.Logger LOG = System.getLogger(QueryHandler.class.getName());

    private final Supplier<Responder> responders;
    private final AtomicLong queries = new AtomicLong();
    private final AtomicLong malformed = new AtomicLong();

    /// Null until the first query.
    private @Nullable Responder responder;

    QueryHandler(Supplier<Responder> responders) {
        this.responders = responders;
    }

    DnsStatistics statistics() {
        return new DnsStatistics(queries.get(), malformed.get());
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Object message) {
        if (!context.channel().isWritable()) {
            context.flush();
        }
        if (!context.channel().isWritable()) {
            disconnect(context); // the client does not read its answers
        } else if (message instanceof DatagramPacket packet) {
            InetSocketAddress client = packet.sender();
            answer(
                    context,
                    packet.content(),
                    Query.Transport.UDP,
                    response -> new DatagramPacket(response, client));
        } else {
            answer(context, (ByteBuf) message, Query.Transport.TCP, response -> response);
        }
    }

    private void answer(
            ChannelHandlerContext context,
            ByteBuf message,
            Query.Transport transport,
            Function<ByteBuf, Object> addressed) {
        Optional<Query> query = DnsCodec.decode(message);
        if (query.isEmpty()) {
            malformed.incrementAndGet();
            DnsCodec.formatError(message)
                    .map(addressed)
                    .ifPresent(it -> {
                        var _ = context.writeAndFlush(it, context.voidPromise());
                    });
            disconnect(context);
            return;
        }
        queries.incrementAndGet();
        if (responder == null) {
            responder = responders.get();
        }
        CompletableFuture<Optional<ByteBuf>> response = responder.respond(query.get(), transport);
        if (response.isDone()) {
            response.join()
                    .map(addressed)
                    .ifPresent(it -> {
                        var _ = context.write(it, context.voidPromise());
                    });
            return;
        }
        var _ =
                response.whenComplete((bytes, bug) -> {
                    if (bug != null) {
                        exceptionCaught(context, bug);
                    } else if (bytes.isPresent()) {
                        var _ = context.writeAndFlush(addressed.apply(bytes.get()));
                    }
                });
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.flush();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        switch (cause) {
            case DecoderException _ -> malformed.incrementAndGet();
            case IOException _, ReadTimeoutException _ ->
                    LOG.log(Level.DEBUG, "dns: {0}", cause.toString());
            default -> LOG.log(Level.ERROR, "bug while answering a DNS query", cause);
        }
        disconnect(context);
    }

    /// Closes a TCP connection. Does nothing for UDP, where all clients share one channel.
    private static void disconnect(ChannelHandlerContext context) {
        if (context.channel().parent() != null) {
            var _ = context.close();
        }
    }
}
