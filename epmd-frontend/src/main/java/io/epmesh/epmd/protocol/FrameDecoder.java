package io.epmesh.epmd.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.function.IntPredicate;

/// Reads the first request of a connection: `Length:16 Body[Length]`, Length 1..3057. It emits the
/// body, and the handler that takes the body removes the decoder. Bytes after the frame go to the
/// next handler in the pipeline.
///
/// OTP's epmd reads into a 3,059-byte buffer until it has the length, and from then on reads no
/// further than the end of the frame. If surplus bytes arrive in the same read as the length, epmd
/// closes the connection without a reply; otherwise it ignores them. This decoder does the same,
/// except for opcodes whose connection carries further frames.
public final class FrameDecoder extends ByteToMessageDecoder {
    public static final int MAX_LENGTH = 3057;
    public static final int LENGTH_BYTES = 2;

    /// The size of one read, as in OTP's epmd. With smaller reads, surplus bytes after a frame
    /// could fall into a later read and go undetected.
    public static final int READ_BYTES = LENGTH_BYTES + MAX_LENGTH;

    private final IntPredicate hasMoreFrames;
    private boolean lengthSeen;
    private boolean done;

    /// @param hasMoreFrames true for opcodes whose connection carries more than one frame
    public FrameDecoder(IntPredicate hasMoreFrames) {
        this.hasMoreFrames = hasMoreFrames;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (done) {
            // The first frame is still being handled. Keep any further bytes buffered: the next
            // handler gets them when this decoder is removed.
            return;
        }
        try {
            if (isWhole(in)) {
                done = true;
                if (!lengthSeen && !hasMoreFrames.test(opcode(in))) {
                    refuseSurplus(in);
                }
                out.add(in.readRetainedSlice(in.readUnsignedShort()));
            }
        } catch (ProtocolViolation violation) {
            done = true;
            in.skipBytes(in.readableBytes());
            throw violation;
        }
        lengthSeen = in.readableBytes() >= LENGTH_BYTES;
    }

    /// Whether the bytes start with a whole frame.
    ///
    /// @throws ProtocolViolation if its length is out of range
    public static boolean isWhole(ByteBuf in) {
        if (in.readableBytes() < LENGTH_BYTES) {
            return false;
        }
        int length = in.getUnsignedShort(in.readerIndex());
        if (length < 1 || length > MAX_LENGTH) {
            throw new ProtocolViolation("Length: " + length + " (expected: 1.." + MAX_LENGTH + ")");
        }
        return in.readableBytes() >= LENGTH_BYTES + length;
    }

    /// The opcode of a whole frame.
    public static int opcode(ByteBuf in) {
        return in.getUnsignedByte(in.readerIndex() + LENGTH_BYTES);
    }

    /// Checks that nothing follows a request.
    ///
    /// @throws ProtocolViolation if the first read holds more than its whole frame
    public static void refuseSurplus(ByteBuf in) {
        int length = in.getUnsignedShort(in.readerIndex());
        int surplus = Math.min(in.readableBytes(), READ_BYTES) - LENGTH_BYTES - length;
        if (surplus > 0) {
            throw new ProtocolViolation("frame: followed by " + surplus + " unexpected bytes");
        }
    }
}
