package io.epmesh.relay;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.List;

/// Reads and writes the frames of a joined tunnel. A [CloseReason] ends the data of one side. TLS
/// has no half-close, and without that mark a lost relay would look like one.
///
/// A frame is forwarded as it arrives, never assembled. Owned by the event loop.
final class TunnelFrames extends FrameWriter {
    private final List<CloseReason> notices;
    private int nextLength; // complete once lengthBytes is 4
    private int lengthBytes;
    private int remaining; // of the current frame
    private boolean hasEnded;

    /// For a cable without a stream.
    TunnelFrames() {
        this(List.of(CloseReason.CLOSED));
    }

    private TunnelFrames(List<CloseReason> notices) {
        this.notices = notices;
    }

    static TunnelFrames of(Cable cable) {
        return cable.isStream()
                ? new TunnelFrames(List.of(CloseReason.values()))
                : new TunnelFrames();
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
        if (nextLength <= 0) {
            for (CloseReason notice : notices) {
                if (notice.code() == nextLength) {
                    hasEnded = true;
                    context.fireUserEventTriggered(
                            notice == CloseReason.CLOSED
                                    ? ChannelInputShutdownEvent.INSTANCE
                                    : notice);
                    return;
                }
            }
        }
        if (nextLength < 0 || nextLength > MAX_FRAME_BYTES) {
            throw new CorruptedFrameException(
                    "tunnel frame: %d bytes (expected: 0..%d)"
                            .formatted(nextLength, MAX_FRAME_BYTES));
        }
        remaining = nextLength;
    }
}
