package io.epmesh.epmd.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.Arrays;
import java.util.Optional;

/// The name under which a node registers (`rabbit`), or a full one in a lookup (`rabbit@host`).
///
/// Strict UTF-8 maps each byte string to one text and back, so comparing texts compares bytes, as
/// EPMD requires: case counts, and nothing is normalised.
///
/// @param value 1 to [#MAX_CODE_POINTS] code points, without NUL or a lone surrogate
public record NodeName(String value) {
    /// The maximum number of code points in a name (epmd's MAXSYMLEN).
    public static final int MAX_CODE_POINTS = 255;

    /// The maximum number of bytes in a name: 255 code points of four bytes.
    public static final int MAX_BYTES = 4 * MAX_CODE_POINTS;

    /// @throws IllegalArgumentException if the value is not a name, with the value in the message
    public NodeName {
        if (!isName(value)) {
            throw new IllegalArgumentException(
                    "node name: \"%s\" (expected: 1..255 code points of Unicode without NUL)"
                            .formatted(printable(value)));
        }
    }

    /// Decodes a name from UTF-8; empty if the bytes are not a valid name.
    public static Optional<NodeName> decode(ByteBuf buffer, int index, int length) {
        if (length == 0 || length > MAX_BYTES) {
            return Optional.empty();
        }
        byte[] bytes = ByteBufUtil.getBytes(buffer, index, length);
        // Malformed bytes are replaced, so they do not survive the round trip. A strict decoder
        // would throw, and any client could make the server fill in a stack trace.
        String text = new String(bytes, UTF_8);
        return Arrays.equals(text.getBytes(UTF_8), bytes) && isName(text)
                ? Optional.of(new NodeName(text))
                : Optional.empty();
    }

    private static boolean isName(String value) {
        int count = 0;
        for (int i = 0; i < value.length(); i = value.offsetByCodePoints(i, 1)) {
            int c = value.codePointAt(i);
            if (c == 0 || isSurrogate(c) || ++count > MAX_CODE_POINTS) {
                return false;
            }
        }
        return count > 0;
    }

    private static boolean isSurrogate(int codePoint) {
        return codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE;
    }

    /// Whether this is a full name, `name@host`.
    ///
    /// @return true if the name has an `@`
    public boolean isFull() {
        return value.indexOf('@') >= 0;
    }

    /// The full name on a host; empty if that would be too long.
    public Optional<NodeName> at(String host) {
        return Optional.of(value + '@' + host).filter(NodeName::isName).map(NodeName::new);
    }

    /// The part before the `@`, or the whole of a short name.
    public NodeName withoutHost() {
        int at = value.indexOf('@');
        return at > 0 ? new NodeName(value.substring(0, at)) : this;
    }

    /// The bytes sent over the wire.
    ///
    /// @return 1 to [#MAX_BYTES] bytes of UTF-8, a new array
    public byte[] toBytes() {
        return value.getBytes(UTF_8);
    }

    /// The name for lines that people and programs parse. White space and control characters, which
    /// could forge another line, are shown as `?`.
    ///
    /// @return as many code points as the name has
    public String printable() {
        return printable(value);
    }

    private static String printable(String text) {
        if (text.codePoints().noneMatch(NodeName::isUnprintable)) {
            return text;
        }
        return text.codePoints()
                .map(c -> isUnprintable(c) ? '?' : c)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    private static boolean isUnprintable(int c) {
        return Character.isISOControl(c)
                || Character.isWhitespace(c)
                || Character.isSpaceChar(c)
                || isSurrogate(c);
    }

    @Override
    public String toString() {
        return printable();
    }
}
