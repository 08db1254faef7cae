package io.epmesh.addon.relay.proxy;

import io.epmesh.addon.relay.api.Policy;
import io.epmesh.addon.relay.api.SourceFinder;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.base.threads.Deadlines;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.DecoderException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Handles connections from other relays. Each carries one request: to be connected to a local
/// node, to list this relay's cables, or to identify the node behind a connection. Confined to the
/// event loop.
final class TrunkPort extends ChannelInitializer<Channel> {
    /// The maximum number of connections that have not yet sent a complete request. At the limit,
    /// each new connection closes the oldest.
    static final int MAX_PENDING_CONNECTIONS = 256;

    private final TrunkSettings settings;
    private final TrunkVersions versions;
    private final Cables cables;
    private final Connector connector;
    private final SourceFinder sources;
    private final Executor tlsExecutor;
    private final long requestNanos;
    private final SequencedSet<Channel> pendingConnections = new LinkedHashSet<>();

    TrunkPort(
            TrunkSettings settings,
            TrunkVersions versions,
            Cables cables,
            Connector connector,
            SourceFinder sources,
            Executor tlsExecutor,
            Deadlines deadlines) {
        this.settings = settings;
        this.versions = versions;
        this.cables = cables;
        this.connector = connector;
        this.sources = sources;
        this.tlsExecutor = tlsExecutor;
        this.requestNanos = deadlines.of(Connector.JOIN_TIMEOUT).toNanos();
    }

    @Override
    protected void initChannel(Channel channel) {
        if (pendingConnections.size() >= MAX_PENDING_CONNECTIONS) {
            var _ = pendingConnections.removeFirst().close();
        }
        pendingConnections.add(channel);
        settings.tls()
                .get()
                .ifPresent(tls ->
                        channel.pipeline()
                                .addLast(tls.server().newHandler(channel.alloc(), tlsExecutor)));
        channel.pipeline().addLast(new Deadline(requestNanos), new RequestReader());
    }

    private void join(Channel channel, TrunkRequest.Join request) {
        if (!cables.admit(channel)) {
            return;
        }
        channel.config().setAutoRead(false);
        if (request.mode() == ConnectMode.RESUME_STREAM) {
            Treatment now =
                    cables.policy().between(request.source(), request.target(), Policy.Span.HALF);
            if (now.stalls() || now.equals(Treatment.RESET)) {
                answer(channel, now.stalls() ? TrunkAnswer.NOT_REACHED : TrunkAnswer.ENDED);
                return;
            }
        }
        InetAddress caller = ((InetSocketAddress) channel.remoteAddress()).getAddress();
        Optional<Target.Direct> destination = settings.targets().apply(request.target(), caller);
        if (destination.isEmpty()) {
            answer(channel, TrunkAnswer.NO_SUCH_NODE);
            return;
        }
        Consumer<Cable> connect = connector.to(destination.get(), request.mode(), new Answering());
        cables.add(channel, request.source(), request.target(), Policy.Span.HALF, connect)
                .ifPresent(Cable::connectTarget);
    }

    /// Sends the list of cables, after pending policy changes have been applied. The caller treats
    /// the reply as confirmation that its new fault rule is active here, including for new cables.
    private void list(Channel channel) {
        channel.pipeline().addLast(new Deadline(requestNanos));
        cables.policy()
                .changesApplied()
                .thenRun(() -> channel.eventLoop().execute(() -> sendListing(channel)));
    }

    private void sendListing(Channel channel) {
        ByteBuf listing = channel.alloc().buffer();
        ListingCodec.encode(cables.views(), listing);
        answer(channel, listing);
    }

    /// Says which node of this host opened a connection to the relay that asks.
    private void sendSource(Channel channel, TrunkRequest.FindSource request) {
        channel.pipeline().addLast(new Deadline(requestNanos));
        sources.find(request.client(), request.server())
                .exceptionally(CableListeners::bug)
                .thenAccept(found -> {
                    ByteBuf answer = channel.alloc().buffer();
                    TrunkCodec.encodeSource(found, answer);
                    answer(channel, answer);
                });
    }

    /// Refuses the request and closes.
    private static void answer(Channel channel, TrunkAnswer why) {
        answer(channel, Unpooled.wrappedBuffer(new byte[] {why.code()}));
    }

    private static void answer(Channel channel, ByteBuf bytes) {
        var _ = channel.writeAndFlush(bytes).addListener(ChannelFutureListener.CLOSE);
    }

    private static final class Answering implements Connector.Listener {
        @Override
        public void joining(Cable cable) {
            Channel channel = cable.sourceEnd();
            TrunkAnswer answer = cable.isStream() ? TrunkAnswer.STREAM : TrunkAnswer.JOINED;
            var _ =
                    channel.writeAndFlush(
                            Unpooled.wrappedBuffer(new byte[] {answer.code()}),
                            channel.voidPromise());
            channel.pipeline()
                    .addBefore(
                            channel.pipeline().context(CableEnd.class).name(),
                            null,
                            TrunkFrames.of(cable));
        }

        @Override
        public void failed(Cable cable, TrunkAnswer why) {
            answer(cable.sourceEnd(), why);
        }
    }

    private final class RequestReader extends ByteToMessageDecoder {
        @Override
        protected void handlerRemoved0(ChannelHandlerContext context) {
            pendingConnections.remove(context.channel());
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            Optional<TrunkRequest> request = TrunkCodec.decode(in, versions);
            if (request.isPresent()) {
                if (in.isReadable()) {
                    throw new CorruptedFrameException(
                            "trunk: %d bytes before the answer".formatted(in.readableBytes()));
                }
                context.pipeline().remove(Deadline.class);
                context.pipeline().remove(this);
                switch (request.get()) {
                    case TrunkRequest.Join join -> join(context.channel(), join);
                    case TrunkRequest.ListCables() -> list(context.channel());
                    case TrunkRequest.FindSource find -> sendSource(context.channel(), find);
                }
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ChannelInputShutdownEvent) {
                var _ = context.close();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            switch (cause) {
                case TrunkCodec.VersionException _ ->
                        answer(
                                context.channel(),
                                Unpooled.buffer()
                                        .writeByte(TrunkAnswer.VERSION.code())
                                        .writeByte(versions.lowest())
                                        .writeByte(versions.highest()));
                case DecoderException malformed when malformed.getCause() == null ->
                        answer(context.channel(), TrunkAnswer.MALFORMED);
                default -> {
                    // A connection reset, or a client that failed the TLS handshake.
                    var _ = context.close();
                }
            }
        }
    }
}
