package io.epmesh.epmd.protocol;

import io.epmesh.base.bytes.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import org.jspecify.annotations.Nullable;

/// The Extra field of a registration: bytes that EPMD stores and echoes, never reads. Immutable.
public final class Extra {
    /// The maximum length of the field. OTP's epmd has the same limit for Extra as for names.
    public static final int MAX_BYTES = 1020;

    /// The empty field, which is what standard nodes send.
    public static final Extra NONE = new Extra(Bytes.EMPTY);

    private final Bytes bytes;

    private Extra(Bytes bytes) {
        this.bytes = bytes;
    }

    /// A field with these bytes, which are copied.
    ///
    /// @param bytes 0 to [#MAX_BYTES] bytes
    /// @throws IllegalArgumentException if there are more bytes
    public static Extra of(byte[] bytes) {
        if (bytes.length > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "Extra: %d bytes (expected: 0..%d)".formatted(bytes.length, MAX_BYTES));
        }
        return bytes.length == 0 ? NONE : new Extra(Bytes.copyOf(bytes));
    }

    public static Extra of(ByteBuf buffer, int index, int length) {
        return length == 0 ? NONE : of(ByteBufUtil.getBytes(buffer, index, length));
    }

    /// The length of the field.
    ///
    /// @return 0 to [#MAX_BYTES], in bytes
    public int length() {
        return bytes.length();
    }

    /// The bytes, copied.
    ///
    /// @return a new array
    public byte[] toBytes() {
        return bytes.toArray();
    }

    void writeTo(ByteBuf out) {
        out.writeBytes(bytes.unsafeArray());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Extra that && bytes.equals(that.bytes);
    }

    @Override
    public int hashCode() {
        return bytes.hashCode();
    }

    @Override
    public String toString() {
        return bytes.toString();
    }
}
