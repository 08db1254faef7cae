package io.epmesh.epmd.requests;

import io.epmesh.epmd.admission.Admission;
import io.epmesh.epmd.admission.RequestCounters;
import io.epmesh.epmd.admission.UnreadReplies;
import io.epmesh.epmd.nodes.NodeEvent;
import io.epmesh.epmd.nodes.NodeTable;
import io.epmesh.epmd.protocol.EpmdRequest;
import io.epmesh.epmd.protocol.EpmdRequest.Alive2;
import io.epmesh.epmd.protocol.EpmdRequest.Dump;
import io.epmesh.epmd.protocol.EpmdRequest.Kill;
import io.epmesh.epmd.protocol.EpmdRequest.Names;
import io.epmesh.epmd.protocol.EpmdRequest.PortPlease2;
import io.epmesh.epmd.protocol.EpmdRequest.RefusedAlive2;
import io.epmesh.epmd.protocol.EpmdRequest.Stop;
import io.epmesh.epmd.protocol.EpmdRequest.StopNoName;
import io.epmesh.epmd.protocol.EpmdResponse;
import io.epmesh.epmd.protocol.EpmdResponse.Alive2Result;
import io.epmesh.epmd.protocol.EpmdResponse.DumpListing;
import io.epmesh.epmd.protocol.EpmdResponse.NamesListing;
import io.epmesh.epmd.protocol.EpmdResponse.PortFound;
import io.epmesh.epmd.protocol.EpmdResponse.PortNotFound;
import io.epmesh.epmd.protocol.EpmdResponse.Word;
import io.epmesh.epmd.protocol.NamedPort;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.epmd.protocol.RequestCodec;
import io.epmesh.epmd.registry.Registry;
import io.epmesh.epmd.sockets.Transport;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/// Answers the first request of a connection, or hands the connection over to an [Extension]. This
/// handler is then replaced in the pipeline by the one that continues the connection. All
/// connections share one instance, on the event loop.
@Sharable
public final class RequestHandler extends ChannelInboundHandlerAdapter {
    private static final System.Logger LOG = System.getLogger(RequestHandler.class.getName());
    private static final long MAX_UNREAD_BYTES = 8 << 20;

    private final NodeTable table;
    private final Registry registry;
    private final Directory directory;
    private final Admission admission;
    private final RequestCounters counters;
    private final Map<Integer, Extension> extensions;
    private final boolean relaxed;
    private final NamesReply names;
    private final UnreadReplies unread;

    public RequestHandler(
            Registry registry,
            Directory directory,
            Admission admission,
            RequestCounters counters,
            Map<Integer, Extension> extensions,
            boolean relaxed) {
        this.table = registry.table();
        this.registry = registry;
        this.directory = directory;
        this.admission = admission;
        this.counters = counters;
        this.extensions = extensions;
        this.relaxed = relaxed;
        this.names = new NamesReply(table);
        this.unread = new UnreadReplies(MAX_UNREAD_BYTES, counters);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf body = (ByteBuf) message;
        try {
            Extension extension = extensions.get((int) body.getUnsignedByte(body.readerIndex()));
            if (extension == null) {
                answer(ctx, RequestCodec.decode(body));
            } else {
                handOver(ctx, extension, body);
            }
        } finally {
            body.release();
        }
    }

    private void answer(ChannelHandlerContext ctx, EpmdRequest request) {
        if (forbids(ctx.channel(), request)) {
            counters.count(RequestCounters.Event.NOT_ALLOWED);
            close(ctx);
            return;
        }
        switch (request) {
            case PortPlease2(NodeName name) when redirects(ctx.channel(), name) ->
                    redirect(ctx, name);
            case PortPlease2(NodeName name) -> reply(ctx, lookup(ctx.channel(), name));
            case Names() -> names(ctx);
            case Alive2 alive when admission.mayRegister(ctx.channel()) ->
                    AliveHandler.claim(
                            ctx,
                            alive,
                            remote(ctx.channel()),
                            directory.hostAt(local(ctx.channel()).getAddress()),
                            registry,
                            counters);
            case RefusedAlive2 refused when admission.mayRegister(ctx.channel()) ->
                    refuse(ctx, refused);
            case Dump() -> reply(ctx, dump(ctx.channel()));
            case Kill() -> kill(ctx);
            case Stop(NodeName name) -> stop(ctx, name);
            case StopNoName() -> reply(ctx, Word.NOEXIST);
            // The client may not register. `mayRegister` has already counted the refusal.
            case Alive2 _, RefusedAlive2 _ -> close(ctx);
        }
    }

    /// Whether the request is a command that this client may not give.
    boolean forbids(Channel channel, EpmdRequest request) {
        return switch (request) {
            case PortPlease2 _, Names _, Alive2 _, RefusedAlive2 _ -> false;
            case Dump _, Kill _ -> !admission.isLocal(channel);
            case Stop _, StopNoName _ -> !relaxed || !admission.isLocal(channel);
        };
    }

    boolean isExtension(int opcode) {
        return extensions.containsKey(opcode);
    }

    /// Whether this lookup must be answered asynchronously, by [Directory#redirect].
    boolean redirects(Channel channel, NodeName name) {
        return directory.redirects(remote(channel), local(channel).getAddress())
                || directory.defers(name, remote(channel));
    }

    private void redirect(ChannelHandlerContext ctx, NodeName name) {
        Channel channel = ctx.channel();
        replyLater(
                ctx,
                directory.redirect(
                        name,
                        name.isFull() ? Optional.empty() : table.find(name),
                        remote(channel),
                        local(channel).getAddress()),
                found -> portOf(name, found));
    }

    /// Replies when the directory knows the answer. Nothing is read until then.
    private <T> void replyLater(
            ChannelHandlerContext ctx,
            CompletionStage<T> answer,
            Function<T, EpmdResponse> response) {
        Channel channel = ctx.channel();
        channel.config().setAutoRead(false);
        answer.whenCompleteAsync(
                (found, bug) -> {
                    if (!ctx.isRemoved() && bug == null) {
                        channel.config().setAutoRead(true);
                        reply(ctx, response.apply(found));
                    } else if (!ctx.isRemoved()) {
                        LOG.log(Level.ERROR, "bug while answering a lookup", bug);
                        close(ctx);
                    }
                },
                ctx.executor());
    }

    /// The reply to a lookup. The channel need not be registered with an event loop yet.
    EpmdResponse lookup(Channel channel, NodeName name) {
        Optional<PortInfo> own =
                name.isFull() ? Optional.empty() : table.find(name).map(Registration::info);
        return portOf(
                name,
                own.or(() -> directory.lookup(name, remote(channel), local(channel).getAddress())));
    }

    private EpmdResponse portOf(NodeName name, Optional<PortInfo> found) {
        counters.count(
                found.isPresent()
                        ? RequestCounters.Event.LOOKUP_FOUND
                        : RequestCounters.Event.LOOKUP_MISSING);
        return found.<EpmdResponse>map(info -> new PortFound(name, info))
                .orElseGet(PortNotFound::new);
    }

    private void names(ChannelHandlerContext ctx) {
        InetSocketAddress local = local(ctx.channel());
        Optional<List<NamedPort>> others = directory.namesAt(local.getAddress());
        Optional<CompletionStage<List<NamedPort>>> more =
                others.flatMap(_ -> directory.moreNamesAt(local.getAddress()));
        if (more.isPresent()) {
            replyLater(
                    ctx,
                    more.get(),
                    found ->
                            new NamesListing(
                                    local.getPort(),
                                    Stream.concat(others.get().stream(), found.stream()).toList()));
        } else if (others.isPresent()) {
            reply(ctx, new NamesListing(local.getPort(), others.get()));
        } else {
            reply(ctx, names.at(local.getPort()));
        }
    }

    private EpmdResponse dump(Channel channel) {
        return new DumpListing(local(channel).getPort(), table.active(), table.unused());
    }

    private void refuse(ChannelHandlerContext ctx, RefusedAlive2 refused) {
        LOG.log(Level.DEBUG, "registration refused, reason={0}", refused.reason());
        reply(ctx, Alive2Result.refused(refused.highestVersion()));
    }

    private void kill(ChannelHandlerContext ctx) {
        if (table.isEmpty() || relaxed) {
            ctx.channel().closeFuture().addListener(_ -> directory.stopRequested());
            reply(ctx, Word.OK);
        } else {
            reply(ctx, Word.NO);
        }
    }

    private void stop(ChannelHandlerContext ctx, NodeName name) {
        boolean exists = table.node(name).isPresent();
        registry.handle(new NodeEvent.Stopped(name));
        reply(ctx, exists ? Word.STOPPED : Word.NOEXIST);
    }

    private void reply(ChannelHandlerContext ctx, EpmdResponse response) {
        reply(ctx, FinalReply.encode(ctx, response));
    }

    private void reply(ChannelHandlerContext ctx, ByteBuf bytes) {
        int size = bytes.readableBytes();
        unread.add(FinalReply.send(ctx, bytes, counters), size);
    }

    private static void close(ChannelHandlerContext ctx) {
        ChannelFuture _ = ctx.close();
    }

    private void handOver(ChannelHandlerContext ctx, Extension extension, ByteBuf body) {
        Channel channel = ctx.channel();
        Pipelines.removePendingHandler(channel.pipeline());
        channel.pipeline().remove(FaultHandler.class);
        channel.pipeline().remove(this);
        counters.count(RequestCounters.Event.HAND_OVER);
        if (!admission.isLocal(channel)) {
            Transport.enableKeepAlive(channel);
        }
        try {
            extension.accepted(
                    channel, body, new ConnectionRegistrar(channel, admission, registry));
        } catch (RuntimeException bug) {
            LOG.log(Level.ERROR, "bug while handing a connection to an extension", bug);
            ChannelFuture _ = channel.close();
        }
        // Last, so that the extension's handlers get the bytes after the first frame.
        Pipelines.removeFrameDecoder(channel.pipeline());
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        // Close when the client half-closes, unless `replyLater` has turned auto-read off. In that
        // case the client has sent its whole request, and is waiting for the reply.
        if (event instanceof ChannelInputShutdownEvent && ctx.channel().config().isAutoRead()) {
            ChannelFuture _ = ctx.close();
        }
    }

    private static InetAddress remote(Channel channel) {
        return ((InetSocketAddress) channel.remoteAddress()).getAddress();
    }

    private static InetSocketAddress local(Channel channel) {
        return (InetSocketAddress) channel.localAddress();
    }
}
