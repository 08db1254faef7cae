package io.epmesh.epmd.admission;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/// Keeps a connection subject to the limits and timeouts of [PendingConnections] for as long as
/// this handler is in its pipeline. Each read restarts the packet timeout.
public final class PendingConnectionHandler extends ChannelInboundHandlerAdapter {
    private final PendingConnections pending;
    private final PendingConnections.Pending entry;

    public PendingConnectionHandler(PendingConnections pending, PendingConnections.Pending entry) {
        this.pending = pending;
        this.entry = entry;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        pending.touch(entry);
        ctx.fireChannelRead(message);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        pending.leave(entry);
    }
}
