package io.epmesh.epmd.handshake;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalLong;

/// Encodes and decodes the distribution handshake ("Erlang Distribution Protocol", section
/// "Distribution Handshake"). Integers are big-endian, a 16-bit length precedes each message, and
/// bytes after those shown are ignored.
///
/// ```
/// send_name, version 6   'N' flags:64 creation:32 nameLength:16 name
/// send_name, version 5   'n' version:16 flags:32 name
/// send_status            's' text
/// send_challenge, 6      'N' flags:64 challenge:32 creation:32 nameLength:16 name
/// send_challenge, 5      'n' version:16 flags:32 challenge:32 name
/// send_challenge_reply   'r' challenge:32 digest:128
/// send_challenge_ack     'a' digest:128
/// ```
///
/// A node of OTP 23 or 24 may answer a version 5 `send_name` with either challenge.
final class HandshakeCodec {
    /// Size of the length field before each message, in bytes.
    static final int LENGTH_BYTES = 2;

    /// Size of the length field when the handshake runs over TLS, in bytes.
    static final int TLS_LENGTH_BYTES = 4;

    /// The longest message that is read, in bytes: a challenge with the longest name, doubled for
    /// what later versions may append.
    static final int MESSAGE_LIMIT = 2_048;

    /// The longest node name, in bytes: 255 characters of four bytes.
    static final int NAME_LIMIT = 1_020;

    /// The first `HighestVersion` of a node that understands the 'N' messages (OTP 23).
    static final int VERSION_WITH_CREATION = 6;

    private static final int OLD_VERSION = 5;

    // Flags that OTP 25 requires of connecting nodes: EXTENDED_REFERENCES, FUN_TAGS, NEW_FUN_TAGS,
    // EXTENDED_PIDS_PORTS, EXPORT_PTR_TAG, BIT_BINARIES, NEW_FLOATS, UTF8_ATOMS, MAP_TAG,
    // BIG_CREATION and HANDSHAKE_23. A node logs each connection that lacks one.
    private static final long MANDATORY_25 =
            0x4 | 0x10 | 0x80 | 0x100 | 0x200 | 0x400 | 0x800 | 0x10000 | 0x20000 | 0x40000
                    | 0x1000000;
    // A single flag, introduced in OTP 25, that implies all of MANDATORY_25. Later releases require
    // it.
    private static final long MANDATORY_25_DIGEST = 0x4000000;
    // Flags that OTP 26 also requires: UNLINK_ID and V4_NC.
    private static final long MANDATORY_26 = 0x2000000 | 0x4L << 32;

    /// The flags that we send. Without PUBLISHED (1) we are a hidden node.
    static final long FLAGS = MANDATORY_25 | MANDATORY_25_DIGEST | MANDATORY_26;

    record Challenge(String fullName, OptionalLong creation, int number) {}

    private HandshakeCodec() {}

    /// Appends `send_name` to `out`, including its length.
    ///
    /// @param ownName `name@host` in ASCII
    static void writeName(ByteBuf out, String ownName, int highestVersion) {
        byte[] name = ownName.getBytes(StandardCharsets.US_ASCII);
        if (highestVersion >= VERSION_WITH_CREATION) {
            out.writeShort(1 + 8 + 4 + 2 + name.length).writeByte('N');
            out.writeLong(FLAGS).writeInt(0).writeShort(name.length);
        } else {
            out.writeShort(1 + 2 + 4 + name.length).writeByte('n');
            out.writeShort(OLD_VERSION).writeInt((int) FLAGS);
        }
        out.writeBytes(name);
    }

    /// Appends `send_challenge_reply` to `out`, including its length.
    static void writeReply(ByteBuf out, int ownChallenge, byte[] digest) {
        out.writeShort(1 + 4 + digest.length).writeByte('r');
        out.writeInt(ownChallenge).writeBytes(digest);
    }

    /// The digest in `message`; empty if it is not a `send_challenge_ack`.
    static byte[] readAck(ByteBuf message) {
        return message.isReadable() && message.readByte() == 'a'
                ? ByteBufUtil.getBytes(message)
                : new byte[0];
    }

    /// The status in `message`, or an empty string. After `ok` and `ok_simultaneous` the node sends
    /// its challenge.
    static String readStatus(ByteBuf message) {
        return message.isReadable() && message.readByte() == 's'
                ? message.toString(StandardCharsets.US_ASCII)
                : "";
    }

    /// Parses `send_challenge`; empty if `message` is malformed or of another type.
    static Optional<Challenge> readChallenge(ByteBuf message) {
        if (!message.isReadable()) {
            return Optional.empty();
        }
        return switch (message.readByte()) {
            case 'N' -> readNewChallenge(message);
            case 'n' -> readOldChallenge(message);
            default -> Optional.empty();
        };
    }

    private static Optional<Challenge> readNewChallenge(ByteBuf message) {
        if (message.readableBytes() < 8 + 4 + 4 + 2) {
            return Optional.empty();
        }
        int number = message.skipBytes(8).readInt();
        long creation = message.readUnsignedInt();
        int nameLength = message.readUnsignedShort();
        if (nameLength > message.readableBytes()) {
            return Optional.empty();
        }
        OptionalLong known = creation == 0 ? OptionalLong.empty() : OptionalLong.of(creation);
        return readFullName(message, nameLength).map(name -> new Challenge(name, known, number));
    }

    private static Optional<Challenge> readOldChallenge(ByteBuf message) {
        if (message.readableBytes() < 2 + 4 + 4) {
            return Optional.empty();
        }
        int number = message.skipBytes(2 + 4).readInt();
        return readFullName(message, message.readableBytes())
                .map(name -> new Challenge(name, OptionalLong.empty(), number));
    }

    private static Optional<String> readFullName(ByteBuf message, int length) {
        if (length > NAME_LIMIT) {
            return Optional.empty();
        }
        byte[] bytes = new byte[length];
        message.readBytes(bytes);
        return Optional.of(decode(bytes)).filter(HandshakeCodec::isFullName);
    }

    // Nodes write their names in Latin-1, newer ones perhaps in UTF-8. So valid UTF-8 is read as
    // UTF-8. For the usual ASCII names it makes no difference.
    private static String decode(byte[] bytes) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException notUtf8) {
            return new String(bytes, StandardCharsets.ISO_8859_1);
        }
    }

    private static boolean isFullName(String name) {
        int at = name.indexOf('@');
        return at > 0
                && at == name.lastIndexOf('@')
                && at < name.length() - 1
                && name.chars().noneMatch(Character::isISOControl);
    }
}
