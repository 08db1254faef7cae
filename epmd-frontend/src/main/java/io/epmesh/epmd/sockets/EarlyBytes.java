package io.epmesh.epmd.sockets;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/// Holds the bytes read from a connection before it had a pipeline. It passes them to the next
/// handlers when the connection becomes active, then removes itself. One for each connection.
public final class EarlyBytes extends ChannelInboundHandlerAdapter {
    /// An unpooled buffer, so it need not be released if the connection never becomes active.
    private final ByteBuf bytes;

    public EarlyBytes(ByteBuf bytes) {
        this.bytes = bytes;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        ctx.fireChannelActive();
        ctx.fireChannelRead(bytes);
        ctx.fireChannelReadComplete();
        if (!ctx.isRemoved()) {
            ctx.pipeline().remove(this);
        }
    }
}
