package io.epmesh.relay;

import io.netty.buffer.ByteBuf;
import java.util.Optional;

/// Reads the first message of the distribution handshake ("Erlang Distribution Protocol", section
/// "Distribution Handshake").
///
/// ```
/// length:16 'n' version:16 flags:32 name
/// length:16 'N' flags:64 creation:32 nameLength:16 name
/// ```
///
/// It is stricter than a node, because the message reaches a port before anything shows that a node
/// listens there. The name has no control characters, and nothing follows it. The first of the
/// eight bytes of flags is zero, as in every release. The version is ignored, as nodes ignore it.
final class SendName {
    /// Longest message, with room to spare for the longest name.
    static final int MAX_BYTES = 2_048;

    private static final int OLD_NAME_OFFSET = 2 + 1 + 2 + 4;
    private static final int NAME_OFFSET = 2 + 1 + 8 + 4 + 2;

    /// The flag of a node that has no name yet and sends only its host (`-sname undefined`).
    private static final long NAME_ME = 1L << 33;

    private SendName() {}

    /// Whether more bytes may still make this start of a stream a valid message.
    static boolean isIncomplete(ByteBuf in) {
        int readable = in.readableBytes();
        return readable < 3
                || ((in.getByte(2) == 'n' || in.getByte(2) == 'N')
                        && readable < Math.min(2 + in.getUnsignedShort(0), MAX_BYTES));
    }

    /// The bytes of the name; empty unless `in` is exactly one valid message.
    static Optional<ByteBuf> name(ByteBuf in) {
        int size = in.readableBytes();
        if (size <= OLD_NAME_OFFSET || size > MAX_BYTES || size != 2 + in.getUnsignedShort(0)) {
            return Optional.empty();
        }
        boolean isOld = in.getByte(2) == 'n';
        boolean isNew =
                in.getByte(2) == 'N'
                        && in.getByte(3) == 0
                        && size > NAME_OFFSET
                        && size == NAME_OFFSET + in.getUnsignedShort(NAME_OFFSET - 2);
        if (!isOld && !isNew) {
            return Optional.empty();
        }
        int offset = isOld ? OLD_NAME_OFFSET : NAME_OFFSET;
        return Optional.of(in.slice(offset, size - offset))
                .filter(name -> name.forEachByte(it -> Byte.toUnsignedInt(it) >= ' ') < 0);
    }

    /// Whether a valid message has only the host in place of a name.
    static boolean asksForName(ByteBuf in) {
        return in.getByte(2) == 'N' && (in.getLong(3) & NAME_ME) != 0;
    }
}
