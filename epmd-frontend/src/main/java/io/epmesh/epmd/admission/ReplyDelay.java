package io.epmesh.epmd.admission;

import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Simulates a busy server: each accepted connection waits before it is read. OTP's epmd sleeps
/// instead, which makes its clients wait for each other.
@Sharable
public final class ReplyDelay extends ChannelInboundHandlerAdapter {
    private final Duration delay;

    public ReplyDelay(Duration delay) {
        this.delay = delay;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        if (delay.isZero()) {
            ctx.fireChannelRead(accepted);
        } else {
            Future<?> _ =
                    ctx.executor()
                            .schedule(
                                    () -> ctx.fireChannelRead(accepted),
                                    delay.toNanos(),
                                    TimeUnit.NANOSECONDS);
        }
    }
}
