package io.epmesh.addon.relay.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;

/// Sends data as frames, `length:32 bytes[length]`, and a [CloseReason] after the last one. Owned
/// by the event loop.
sealed class FrameWriter extends ChannelDuplexHandler permits StreamEnd, TrunkFrames {
    /// The maximum payload of a frame. It is far larger than a single socket read, so data rarely
    /// needs splitting.
    static final int MAX_FRAME_BYTES = 1 << 20;

    /// Up to this size, copying the data is cheaper than writing its length separately.
    private static final int MAX_COPIED_BYTES = 4 << 10;

    /// Signals the end of the output, after all pending writes. A channel that uses frames gets the
    /// [CloseReason] marker, and any other channel gets a TCP FIN.
    static void finish(Channel channel, CloseReason notice) {
        if (channel.pipeline().get(FrameWriter.class) != null) {
            var _ = channel.writeAndFlush(notice);
        } else {
            // A shutdown would drop unflushed data.
            var _ =
                    channel.writeAndFlush(Unpooled.EMPTY_BUFFER)
                            .addListener(_ -> {
                                var _ = ((DuplexChannel) channel).shutdownOutput();
                            });
        }
    }

    /// Closes a channel after flushing all that was written before.
    static void closeFlushed(Channel channel) {
        var _ =
                channel.writeAndFlush(Unpooled.EMPTY_BUFFER)
                        .addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof CloseReason notice) {
            var _ = context.write(Unpooled.copyInt(notice.code()), promise);
        } else if (message instanceof ByteBuf bytes && bytes.isReadable()) {
            while (bytes.readableBytes() > MAX_FRAME_BYTES) {
                writeFrame(
                        context, bytes.readRetainedSlice(MAX_FRAME_BYTES), context.voidPromise());
            }
            writeFrame(context, bytes, promise);
        } else {
            var _ = context.write(message, promise);
        }
    }

    private static void writeFrame(
            ChannelHandlerContext context, ByteBuf bytes, ChannelPromise promise) {
        int length = bytes.readableBytes();
        if (length <= MAX_COPIED_BYTES) {
            ByteBuf frame = context.alloc().ioBuffer(Integer.BYTES + length);
            frame.writeInt(length).writeBytes(bytes);
            bytes.release();
            var _ = context.write(frame, promise);
        } else {
            ByteBuf header = context.alloc().ioBuffer(Integer.BYTES).writeInt(length);
            var _ = context.write(header, context.voidPromise());
            var _ = context.write(bytes, promise);
        }
    }
}
