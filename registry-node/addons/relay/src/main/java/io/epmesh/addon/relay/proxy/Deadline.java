package io.epmesh.addon.relay.proxy;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A timeout: this handler closes the channel unless the handler is removed from the pipeline in
/// time. Confined to the event loop.
final class Deadline extends ChannelInboundHandlerAdapter {
    /// How often the extension is read. A slow link may be measured only while the wait runs, as
    /// just after this peer's start.
    static final Duration CHECK = Duration.ofSeconds(1);

    private final long nanos;
    private final LongSupplier extraNanos;
    private final Runnable delayed;
    private long startedAt;
    private @Nullable Future<?> timer;

    /// Creates a fixed timeout.
    Deadline(long nanos) {
        this(nanos, () -> 0, () -> {});
    }

    /// Creates a timeout that is longer on a slow link.
    ///
    /// @param extraNanos the current extension
    /// @param delayed called after each [#CHECK] while the wait goes on and has an extension
    Deadline(long nanos, LongSupplier extraNanos, Runnable delayed) {
        this.nanos = nanos;
        this.extraNanos = extraNanos;
        this.delayed = delayed;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        startedAt = context.executor().ticker().nanoTime();
        schedule(context, nanos);
    }

    private void schedule(ChannelHandlerContext context, long left) {
        long pause = Math.min(left, CHECK.toNanos());
        timer = context.executor().schedule(() -> check(context), pause, TimeUnit.NANOSECONDS);
    }

    private void check(ChannelHandlerContext context) {
        long extra = extraNanos.getAsLong();
        long left = nanos + extra - (context.executor().ticker().nanoTime() - startedAt);
        if (left <= 0) {
            var _ = context.close();
            return;
        }
        schedule(context, left);
        if (extra > 0) {
            delayed.run();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
