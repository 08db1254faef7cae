package io.epmesh.core.session;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelProgressiveFuture;
import io.netty.channel.ChannelProgressiveFutureListener;
import io.netty.channel.ChannelProgressivePromise;
import io.netty.channel.ChannelPromise;
import io.netty.util.concurrent.PromiseNotifier;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Closes a connection whose client reads nothing for [#SECONDS] while writes are pending. Unlike
/// Netty's `WriteTimeoutHandler`, it tolerates slow readers. No timer runs while nothing is
/// pending. Owned by its channel's event loop.
public final class WriteStallTimeout extends ChannelDuplexHandler {
    /// How long a client may read nothing.
    public static final long SECONDS = 30;

    private static final long NANOS = TimeUnit.SECONDS.toNanos(SECONDS);

    /// When the client last read something, by the loop's clock.
    private long lastProgressAt;

    private int pendingWrites;

    private @Nullable ScheduledFuture<?> timer;

    public WriteStallTimeout() {}

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        ChannelProgressivePromise written = ctx.newProgressivePromise();
        pendingWrites++;
        written.addListener(
                new ChannelProgressiveFutureListener() {
                    @Override
                    public void operationProgressed(
                            ChannelProgressiveFuture write, long sent, long all) {
                        lastProgressAt = now(ctx);
                    }

                    @Override
                    public void operationComplete(ChannelProgressiveFuture write) {
                        pendingWrites--;
                        lastProgressAt = now(ctx);
                    }
                });
        written.addListener(new PromiseNotifier<>(false, promise.unvoid()));
        ChannelFuture _ = ctx.write(message, written);
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        ctx.flush();
        startTimerIfNeeded(ctx);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        startTimerIfNeeded(ctx);
        ctx.fireChannelWritabilityChanged();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void startTimerIfNeeded(ChannelHandlerContext ctx) {
        if (timer == null && hasPendingWrites(ctx.channel())) {
            lastProgressAt = now(ctx);
            scheduleCheck(ctx, NANOS);
        }
    }

    private void scheduleCheck(ChannelHandlerContext ctx, long nanos) {
        timer = ctx.executor().schedule(() -> checkProgress(ctx), nanos, TimeUnit.NANOSECONDS);
    }

    private void checkProgress(ChannelHandlerContext ctx) {
        timer = null;
        if (!hasPendingWrites(ctx.channel())) {
            return;
        }
        long left = lastProgressAt + NANOS - now(ctx);
        if (left > 0) {
            scheduleCheck(ctx, left);
        } else {
            ChannelFuture _ = ctx.close();
        }
    }

    private boolean hasPendingWrites(Channel channel) {
        return channel.isActive() && (pendingWrites > 0 || !channel.isWritable());
    }

    private static long now(ChannelHandlerContext ctx) {
        return ctx.executor().ticker().nanoTime();
    }
}
