package io.epmesh.base.bytes;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Writes fields into a growing buffer; the counterpart of [FieldReader]. Not thread-safe.
public final class FieldWriter {
    private byte[] bytes = new byte[128];
    private int size;

    public FieldWriter() {}

    /// A value that consists of several fields.
    public interface Fields {
        void writeTo(FieldWriter out);
    }

    public FieldWriter put(Fields value) {
        value.writeTo(this);
        return this;
    }

    public FieldWriter u8(int value) {
        grow(1)[size++] = (byte) value;
        return this;
    }

    public FieldWriter u16(int value) {
        return u8(value >>> 8).u8(value);
    }

    public FieldWriter u32(long value) {
        return u16((int) (value >>> 16)).u16((int) value);
    }

    public FieldWriter i64(long value) {
        return u32(value >>> 32).u32(value);
    }

    public FieldWriter time(Instant value) {
        return i64(value.toEpochMilli());
    }

    public FieldWriter bool(boolean value) {
        return u8(value ? 1 : 0);
    }

    /// Writes the index of `value` in `values` as one byte.
    public <T> FieldWriter choice(T value, List<T> values) {
        int number = values.indexOf(value);
        if (number < 0) {
            throw new IllegalArgumentException(value + " (expected: one of " + values + ")");
        }
        return u8(number);
    }

    /// Writes text. If it is too long for the length field, it is cut at a code point.
    public FieldWriter string(String value) {
        byte[] text = value.getBytes(StandardCharsets.UTF_8);
        int length = Math.min(text.length, 0xffff);
        while (length < text.length && length > 0 && (text[length] & 0xc0) == 0x80) {
            length--;
        }
        return u16(length).append(text, length);
    }

    /// Writes a 16-bit length, then the bytes.
    public FieldWriter bytes(Bytes value) {
        if (value.length() > 0xffff) {
            throw new IllegalArgumentException(
                    "length: %d (expected: 0..65535)".formatted(value.length()));
        }
        return u16(value.length()).raw(value);
    }

    /// Writes bytes without a length.
    public FieldWriter raw(Bytes value) {
        return append(value.unsafeArray(), value.length());
    }

    public <T> FieldWriter optional(Optional<T> value, BiConsumer<FieldWriter, T> writer) {
        bool(value.isPresent());
        value.ifPresent(v -> writer.accept(this, v));
        return this;
    }

    public <T> FieldWriter list(Collection<T> values, BiConsumer<FieldWriter, T> writer) {
        u32(values.size());
        values.forEach(v -> writer.accept(this, v));
        return this;
    }

    public FieldWriter record(Consumer<FieldWriter> fields) {
        int start = size;
        u32(0);
        fields.accept(this);
        ByteBuffer.wrap(bytes).putInt(start, size - start - 4);
        return this;
    }

    public ByteBuffer toBuffer() {
        return ByteBuffer.wrap(bytes, 0, size).slice();
    }

    public byte[] toArray() {
        return Arrays.copyOf(bytes, size);
    }

    public Bytes toBytes() {
        return Bytes.wrap(toArray());
    }

    private FieldWriter append(byte[] source, int length) {
        System.arraycopy(source, 0, grow(length), size, length);
        size += length;
        return this;
    }

    private byte[] grow(int more) {
        if (bytes.length - size < more) {
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, size + more));
        }
        return bytes;
    }
}
