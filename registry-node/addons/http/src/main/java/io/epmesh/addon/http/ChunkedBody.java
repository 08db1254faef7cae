package io.epmesh.addon.http;

import io.epmesh.core.session.SendScheduler;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Writes a body in parts while the channel is writable, and yields to other connections between
/// parts. Owned by the thread `http`.
final class ChunkedBody {
    private final ChannelHandlerContext ctx;
    private final Supplier<Optional<ByteBuf>> parts;
    private final Consumer<ChannelFuture> onLastWrite;
    private boolean scheduled;
    private boolean done;

    ChunkedBody(
            ChannelHandlerContext ctx,
            Supplier<Optional<ByteBuf>> parts,
            Consumer<ChannelFuture> onLastWrite) {
        this.ctx = ctx;
        this.parts = parts;
        this.onLastWrite = onLastWrite;
    }

    /// Schedules the next part if the channel is writable.
    void schedule() {
        if (!scheduled && !done && ctx.channel().isWritable()) {
            scheduled = true;
            SendScheduler.runAfterIo(this::writePart, ctx.executor());
        }
    }

    private void writePart() {
        scheduled = false;
        if (!ctx.channel().isActive()) {
            done = true;
            return;
        }
        Optional<ByteBuf> part = parts.get();
        if (part.isPresent()) {
            ChannelFuture _ = ctx.writeAndFlush(new DefaultHttpContent(part.get()));
            schedule();
        } else {
            done = true;
            onLastWrite.accept(ctx.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT));
        }
    }
}
