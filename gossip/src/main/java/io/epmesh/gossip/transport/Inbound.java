package io.epmesh.gossip.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// The last handler of an incoming connection. The caller counts as a stranger until its hello;
/// then its frames are passed on. An empty frame is its goodbye. Owned by the event loop.
final class Inbound extends ChannelInboundHandlerAdapter {
    private static final System.Logger LOG = System.getLogger(Inbound.class.getName());

    private final PendingHellos pendingHellos;
    private final PeerWarnings warnings;
    private final GossipPort.Listener listener;
    private @Nullable Hello caller;
    private boolean expectsEnd;

    Inbound(PendingHellos pendingHellos, PeerWarnings warnings, GossipPort.Listener listener) {
        this.pendingHellos = pendingHellos;
        this.warnings = warnings;
        this.listener = listener;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        InetSocketAddress source = (InetSocketAddress) context.channel().remoteAddress();
        pendingHellos.add(context.channel(), source.getAddress());
        context.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        try {
            if (message instanceof Hello hello) {
                caller = hello;
                pendingHellos.remove(context.channel());
            } else if (message instanceof ByteBuf frame && frame.isReadable()) {
                listener.received(ByteBufUtil.getBytes(frame));
            } else {
                expectsEnd = true;
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        pendingHellos.remove(context.channel());
        if (caller != null && !expectsEnd) {
            listener.closed(caller);
        }
        context.fireChannelInactive();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent) {
            expectsEnd = true;
            var _ = context.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof DecoderException) {
            listener.refused();
            expectsEnd = true;
            if (caller == null
                    && context.channel().remoteAddress() instanceof InetSocketAddress source) {
                pendingHellos.misbehaved(source.getAddress());
            }
            warnings.failed(context.channel().remoteAddress(), cause);
            LOG.log(
                    Level.DEBUG,
                    () ->
                            "gossip: closed the connection from %s: %s"
                                    .formatted(
                                            context.channel().remoteAddress(), cause.getMessage()));
        } else if (!(cause instanceof IOException)) {
            LOG.log(Level.ERROR, "gossip: cannot handle a frame", cause);
        }
        var _ = context.close();
    }
}
