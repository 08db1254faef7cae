package io.epmesh.epmd.requests;

import io.epmesh.epmd.admission.RequestCounters;
import io.epmesh.epmd.nodes.NodeEvent;
import io.epmesh.epmd.nodes.Refusal;
import io.epmesh.epmd.nodes.RegistrationHolder;
import io.epmesh.epmd.protocol.EpmdRequest.Alive2;
import io.epmesh.epmd.protocol.EpmdResponse.Alive2Result;
import io.epmesh.epmd.protocol.Extra;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.epmd.protocol.ResponseCodec;
import io.epmesh.epmd.registry.Registry;
import io.epmesh.epmd.sockets.Transport;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.ReferenceCountUtil;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.util.Optional;

/// Handles a connection from its ALIVE2_REQ on, and holds the node's registration. Each connection
/// has its own instance.
///
/// Anything after the request ends the registration at once: a byte, the end of the stream or a
/// reset. Silence does not: the connection has no timeout, and is never written to again. For nodes
/// on other hosts, TCP keep-alive detects a host that has vanished.
final class AliveHandler extends ChannelInboundHandlerAdapter implements RegistrationHolder {
    private static final System.Logger LOG = System.getLogger(AliveHandler.class.getName());

    private final ChannelHandlerContext request;
    private final Alive2 alive;
    private final Optional<String> secret;
    private final Optional<String> host;
    private final Registry registry;
    private final RequestCounters counters;

    private boolean isGranted;

    private boolean ended;

    private AliveHandler(
            ChannelHandlerContext request,
            Alive2 alive,
            Optional<String> host,
            Registry registry,
            RequestCounters counters) {
        this.request = request;
        this.secret = ResumeSecret.in(alive.info().extra());
        this.alive =
                secret.isEmpty()
                        ? alive
                        : new Alive2(alive.name(), alive.info().withExtra(Extra.NONE));
        this.host = host;
        this.registry = registry;
        this.counters = counters;
    }

    /// Replaces the caller's handler and claims the name.
    ///
    /// @param host the host part of the node's name, if known
    static void claim(
            ChannelHandlerContext caller,
            Alive2 alive,
            InetAddress source,
            Optional<String> host,
            Registry registry,
            RequestCounters counters) {
        AliveHandler handler = new AliveHandler(caller, alive, host, registry, counters);
        caller.pipeline().replace(caller.handler(), null, handler);
        registry.claim(handler.alive, source, handler);
        // Removing the decoder delivers any bytes that followed the request, which end the
        // registration. Do it last, so that the request is answered first.
        Pipelines.removeFrameDecoder(caller.pipeline());
    }

    @Override
    public void granted(Registration granted) {
        isGranted = true;
        Pipelines.removePendingHandler(request.pipeline());
        if (!granted.source().isLoopbackAddress()) {
            Transport.enableKeepAlive(request.channel());
        }
        ByteBuf bytes = request.alloc().ioBuffer(6);
        int highestVersion = granted.info().highestVersion();
        ResponseCodec.encode(new Alive2Result(highestVersion, 0, granted.creation()), bytes);
        counters.count(RequestCounters.Event.REPLY);
        request.channel().writeAndFlush(bytes).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    @Override
    public void refused(Refusal reason) {
        refuse(reason.toString());
    }

    private void refuse(String reason) {
        LOG.log(Level.DEBUG, "registration refused, name={0} reason={1}", alive.name(), reason);
        ended = true;
        ChannelHandlerContext own = request.pipeline().context(this);
        if (own != null) {
            int highestVersion = alive.info().highestVersion();
            ByteBuf refusal = FinalReply.encode(own, Alive2Result.refused(highestVersion));
            var _ = FinalReply.send(own, refusal, counters);
        }
    }

    @Override
    public void stopped() {
        end();
    }

    @Override
    public Optional<RegistrationHolder.Connection> connection() {
        return RegistrationHolder.Connection.of(
                request.channel().remoteAddress(), request.channel().localAddress());
    }

    @Override
    public Optional<String> host() {
        return host;
    }

    @Override
    public boolean hasHungUp() {
        return Transport.hasHungUp(request.channel());
    }

    @Override
    public Optional<String> secret() {
        return secret;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ReferenceCountUtil.release(message);
        abort();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            abort();
        }
    }

    /// Ends the registration because the client sent more data or closed its side. A client that is
    /// still waiting for its name gets a refusal.
    private void abort() {
        if (!isGranted && !ended) {
            registry.handle(new NodeEvent.Left(alive.name(), this));
            refuse("the client sent more or closed while it waited");
        } else {
            end();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        end();
    }

    private void end() {
        if (ended) {
            return;
        }
        ended = true;
        ChannelFuture _ = request.channel().close();
        registry.handle(new NodeEvent.Left(alive.name(), this));
    }
}
