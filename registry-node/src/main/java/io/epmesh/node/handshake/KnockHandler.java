package io.epmesh.node.handshake;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import java.util.concurrent.CompletableFuture;

/// Closes its side of a connection without a byte, and waits for the other side to close. Owned by
/// the event loop.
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

    /// A reset is the other side's way to close.
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        ChannelFuture _ = context.close();
    }
}
