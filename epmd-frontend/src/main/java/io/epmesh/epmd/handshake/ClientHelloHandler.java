package io.epmesh.epmd.handshake;

import io.epmesh.epmd.handshake.HandshakeResult.Accepts;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.util.concurrent.CompletableFuture;

/// Sends the [ClientHello], and disconnects at the first byte of an answer, which [FirstByte]
/// keeps. Owned by the event loop.
final class ClientHelloHandler extends SimpleChannelInboundHandler<ByteBuf> {
    private final CompletableFuture<HandshakeResult> result;

    ClientHelloHandler(CompletableFuture<HandshakeResult> result) {
        this.result = result;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        ChannelFuture _ =
                context.writeAndFlush(
                        Unpooled.wrappedBuffer(ClientHello.bytes()), context.voidPromise());
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf answer) {
        ChannelFuture _ = context.close();
    }

    // A node without TLS may reset the connection.
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        ChannelFuture _ = context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        result.complete(new Accepts());
    }
}
