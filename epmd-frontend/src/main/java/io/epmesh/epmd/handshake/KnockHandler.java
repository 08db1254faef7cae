package io.epmesh.epmd.handshake;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import java.util.concurrent.CompletableFuture;

/// Half-closes a new connection without sending anything, and waits for the remote side to close.
/// Owned by the event loop.
final class KnockHandler extends ChannelInboundHandlerAdapter {
    private final CompletableFuture<HandshakeResult> result;

    KnockHandler(CompletableFuture<HandshakeResult> result) {
        this.result = result;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        ((DuplexChannel) context.channel())
                .shutdownOutput()
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        result.complete(new HandshakeResult.Accepts());
    }

    /// Treats an error, usually a connection reset, as a close by the remote side.
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        ChannelFuture _ = context.close();
    }
}
