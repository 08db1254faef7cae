package io.epmesh.epmd.requests;

import io.epmesh.epmd.admission.RequestCounters;
import io.epmesh.epmd.protocol.ProtocolViolation;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.lang.System.Logger.Level;

/// The last handler of each pipeline, where exceptions arrive. They end the connection, never the
/// server. All connections share one instance.
@Sharable
public final class FaultHandler extends ChannelInboundHandlerAdapter {
    private static final System.Logger LOG = System.getLogger(FaultHandler.class.getName());

    private final RequestCounters counters;

    public FaultHandler(RequestCounters counters) {
        this.counters = counters;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        report(ctx.channel(), cause);
        ChannelFuture _ = ctx.close();
    }

    /// Counts and logs why a connection ends. The channel need not be registered with an event
    /// loop.
    void report(Channel channel, Throwable cause) {
        switch (cause) {
            case ProtocolViolation violation -> {
                counters.count(RequestCounters.Event.VIOLATION);
                LOG.log(
                        Level.DEBUG,
                        "protocol violation, remote={0} {1}",
                        channel.remoteAddress(),
                        violation.getMessage());
            }
            case IOException reset ->
                    LOG.log(
                            Level.DEBUG,
                            "connection ended, remote={0} {1}",
                            channel.remoteAddress(),
                            reset.getMessage());
            case Throwable bug -> LOG.log(Level.ERROR, "bug while handling a connection", bug);
        }
    }
}
