package io.epmesh.addon.relay.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.List;

/// Reads and writes the data frames on an established connection between two relays. Each side ends
/// its data with a [CloseReason] marker. The marker is needed because the TLS layer offers no
/// half-close, and because a crashed relay would otherwise look like a normal close.
///
/// A frame's bytes are forwarded as they arrive, without waiting for the whole frame. Confined to
/// the event loop.
final class TrunkFrames extends FrameWriter {
    private final List<CloseReason> notices;
    private int nextLength; // complete once lengthBytes is 4
    private int lengthBytes;
    private int remaining; // payload bytes of the current frame that have not arrived yet
    private boolean hasEnded;

    /// Creates the handler for a non-resumable connection, which accepts only the normal close
    /// marker.
    TrunkFrames() {
        this(List.of(CloseReason.CLOSED));
    }

    private TrunkFrames(List<CloseReason> notices) {
        this.notices = notices;
    }

    static TrunkFrames of(Cable cable) {
        return cable.isStream()
                ? new TrunkFrames(List.of(CloseReason.values()))
                : new TrunkFrames();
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
                // Forward the buffer itself, not a slice. Memory accounting uses the capacity, and
                // a slice would hide the size of the buffer that it keeps alive.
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
                    "trunk frame: %d bytes (expected: 0..%d)"
                            .formatted(nextLength, MAX_FRAME_BYTES));
        }
        remaining = nextLength;
    }
}
