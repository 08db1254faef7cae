package io.epmesh.epmd.admission;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import java.lang.System.Logger.Level;
import java.util.concurrent.TimeUnit;

/// Handles failed accepts, which usually mean that file descriptors have run out. The handler frees
/// descriptors by closing the oldest connections that have not registered. If there are no such
/// connections, it pauses accepting briefly. All listeners share one instance, on the event loop.
@Sharable
public final class AcceptFaultHandler extends ChannelInboundHandlerAdapter {
    private static final System.Logger LOG = System.getLogger(AcceptFaultHandler.class.getName());
    private static final long PAUSE_MILLIS = 100;
    private static final long LOG_EVERY = 100;
    private static final int SHED = 64;

    private final PendingConnections pending;
    private final RequestCounters counters;
    private long failures;

    public AcceptFaultHandler(PendingConnections pending, RequestCounters counters) {
        this.pending = pending;
        this.counters = counters;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        counters.count(RequestCounters.Event.ACCEPT_FAILURE);
        if (failures++ % LOG_EVERY == 0) {
            LOG.log(
                    Level.WARNING,
                    "accept failed, local={0} unidentified={1} {2}",
                    ctx.channel().localAddress(),
                    pending.size(),
                    cause.getMessage());
        }
        if (pending.shed(SHED) > 0) {
            return;
        }
        Channel listener = ctx.channel();
        listener.config().setAutoRead(false);
        Future<?> _ =
                listener.eventLoop()
                        .schedule(
                                () -> listener.config().setAutoRead(true),
                                PAUSE_MILLIS,
                                TimeUnit.MILLISECONDS);
    }
}
