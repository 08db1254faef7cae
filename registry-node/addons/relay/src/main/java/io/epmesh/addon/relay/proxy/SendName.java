package io.epmesh.addon.relay.proxy;

import io.netty.buffer.ByteBuf;
import java.util.Optional;

/// Parses the first message of the distribution handshake ("Erlang Distribution Protocol", section
/// "Distribution Handshake").
///
/// ```
/// length:16 'n' version:16 flags:32 name
/// length:16 'N' flags:64 creation:32 nameLength:16 name
/// ```
///
/// This parser is stricter than Erlang's. The relay forwards the message before it knows that the
/// target is a node, so the message must not be able to smuggle a command to another service. The
/// name must have no control characters, and nothing may follow it. The first of the eight flag
/// bytes must be zero, as it is in every OTP release. The version is ignored, as nodes ignore it.
final class SendName {
    /// Longest message, with room to spare for the longest name.
    static final int MAX_BYTES = 2_048;

    private static final int OLD_NAME_OFFSET = 2 + 1 + 2 + 4;
    private static final int NAME_OFFSET = 2 + 1 + 8 + 4 + 2;

    /// The flag of a node that has no name yet and sends only its host (`-sname undefined`).
    private static final long NAME_ME = 1L << 33;

    private SendName() {}

    /// Whether `in` may be the start of a valid message, so that more bytes are needed.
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
