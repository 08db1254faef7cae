package io.epmesh.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.CorruptedFrameException;

/// The frames of a joined tunnel: `length:32 bytes[length]`. Length 0 ends the data of one side.
/// TLS has no half-close, and without that mark a lost relay would look like one.
///
/// A frame is forwarded as it arrives, never assembled. Owned by the event loop.
final class TunnelFrames extends ChannelDuplexHandler {
    /// Far more than one read.
    static final int MAX_FRAME_BYTES = 1 << 20;

    /// Up to this size, copying the data is cheaper than writing its length separately.
    private static final int MAX_COPIED_BYTES = 4 << 10;

    private static final Object END = new Object();

    private int nextLength; // complete once lengthBytes is 4
    private int lengthBytes;
    private int remaining; // of the current frame
    private boolean hasEnded;

    /// Ends the data for a channel, after all that was written before: with a frame in a tunnel,
    /// otherwise with TCP's FIN.
    static void finish(Channel channel) {
        if (channel.pipeline().get(TunnelFrames.class) != null) {
            var _ = channel.writeAndFlush(END);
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
        if (message.equals(END)) {
            var _ = context.write(Unpooled.copyInt(0), promise);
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

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            while (in.readableBytes() > remaining) {
                if (remaining > 0) {
                    ByteBuf data = in.readRetainedSlice(remaining);
                    remaining = 0;
                    context.fireChannelRead(data);
                } else {
                    readLength(context, in);
                }
            }
            if (in.isReadable()) {
                // The last part is not a slice, so that the whole buffer counts as held memory.
                remaining -= in.readableBytes();
                context.fireChannelRead(in.retain());
            }
        } finally {
            in.release();
        }
    }

    /// A connection that ends before its last frame has lost data, so the cable must be reset.
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent && !hasEnded) {
            Cable.abort(context.channel());
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    private void readLength(ChannelHandlerContext context, ByteBuf in) {
        while (lengthBytes < Integer.BYTES) {
            if (!in.isReadable()) {
                return;
            }
            nextLength = nextLength << Byte.SIZE | in.readUnsignedByte();
            lengthBytes++;
        }
        lengthBytes = 0;
        if (nextLength < 0 || nextLength > MAX_FRAME_BYTES) {
            throw new CorruptedFrameException(
                    "tunnel frame: %d bytes (expected: 0..%d)"
                            .formatted(nextLength, MAX_FRAME_BYTES));
        }
        remaining = nextLength;
        if (remaining == 0) {
            hasEnded = true;
            context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        }
    }
}
