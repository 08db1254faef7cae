package io.epmesh.base.bytes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Reads the big-endian fields of a message, a record or a value. Each length is checked against
/// the remaining bytes before anything is allocated. Bytes after the last known field are ignored.
/// Not thread-safe.
///
/// Each method throws a [MalformedException] that names `field` if the bytes do not fit.
public final class FieldReader {
    private static final char REPLACEMENT_CHARACTER = '\ufffd';

    private final ByteBuffer in;

    public FieldReader(ByteBuffer in) {
        this.in = in;
    }

    public FieldReader(byte[] bytes) {
        this(ByteBuffer.wrap(bytes));
    }

    /// Reads a value; empty if its bytes do not fit, or if `fields` refuses them with an
    /// `IllegalArgumentException`.
    public static <T> Optional<T> tryRead(Bytes value, Function<FieldReader, T> fields) {
        try {
            return Optional.of(fields.apply(new FieldReader(value.unsafeArray())));
        } catch (MalformedException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    public int u8(String field) {
        need(field, 1);
        return in.get() & 0xff;
    }

    public int u16(String field) {
        need(field, 2);
        return in.getShort() & 0xffff;
    }

    public long u32(String field) {
        need(field, 4);
        return in.getInt() & 0xffff_ffffL;
    }

    public long i64(String field) {
        need(field, 8);
        return in.getLong();
    }

    /// Reads 64 bits whose value is at least `min`.
    public long i64(String field, long min) {
        long value = i64(field);
        if (value < min) {
            throw new MalformedException("%s: %d (expected: >= %d)".formatted(field, value, min));
        }
        return value;
    }

    /// Reads 64 bits as milliseconds since 1970.
    public Instant time(String field) {
        return Instant.ofEpochMilli(i64(field));
    }

    public boolean bool(String field) {
        return choice(field, List.of(false, true));
    }

    /// Reads one byte as an index into `values`.
    public <T> T choice(String field, List<T> values) {
        int number = u8(field);
        if (number >= values.size()) {
            throw new MalformedException(
                    "%s: %d (expected: 0..%d)".formatted(field, number, values.size() - 1));
        }
        return values.get(number);
    }

    /// Reads a 16-bit length, then the bytes.
    public Bytes bytes(String field) {
        return bytes(field, 0xffff);
    }

    /// Reads a 16-bit length of at most `limit`, then the bytes.
    public Bytes bytes(String field, int limit) {
        int length = u16(field);
        if (length > limit) {
            throw new MalformedException(
                    "%s length: %d (expected: <= %d)".formatted(field, length, limit));
        }
        return Bytes.wrap(take(field, length));
    }

    /// Reads all remaining bytes.
    public Bytes rest() {
        return Bytes.wrap(take("rest", in.remaining()));
    }

    /// Reads a 16-bit length, then UTF-8.
    public String string(String field) {
        byte[] bytes = take(field, u16(field));
        String text = new String(bytes, UTF_8);
        if (text.indexOf(REPLACEMENT_CHARACTER) >= 0
                && !Arrays.equals(bytes, text.getBytes(UTF_8))) {
            throw new MalformedException(
                    "%s: %d bytes (expected: UTF-8)".formatted(field, bytes.length));
        }
        return text;
    }

    public <T> Optional<T> optional(String field, Function<FieldReader, T> value) {
        return bool(field) ? Optional.of(value.apply(this)) : Optional.empty();
    }

    /// Reads a 32-bit count, then that many elements of two bytes or more.
    public <T> List<T> list(String field, Function<FieldReader, T> element) {
        return list(field, Integer.MAX_VALUE, 2, element);
    }

    /// Reads a 32-bit count of at most `limit`, then that many elements of `elementBytes` or more.
    public <T> List<T> list(
            String field, int limit, int elementBytes, Function<FieldReader, T> element) {
        long count = u32(field);
        int maxCount = Math.min(limit, in.remaining() / elementBytes);
        if (count > maxCount) {
            throw new MalformedException(
                    "%s: %d elements (expected: at most %d in the %d bytes that are left)"
                            .formatted(field, count, maxCount, in.remaining()));
        }
        List<T> elements = new ArrayList<>((int) count);
        for (long i = 0; i < count; i++) {
            elements.add(element.apply(this));
        }
        return elements;
    }

    /// Reads a 32-bit length, then fields within that length.
    public <T> T record(String field, Function<FieldReader, T> fields) {
        long size = u32(field);
        need(field, size);
        ByteBuffer inside = in.slice(in.position(), (int) size);
        in.position(in.position() + (int) size);
        return fields.apply(new FieldReader(inside));
    }

    /// Whether unread bytes remain. Callers use this for trailing fields that the previous release
    /// may leave out, or that stored data of any release may lack.
    public boolean hasMore() {
        return in.hasRemaining();
    }

    private byte[] take(String field, int length) {
        need(field, length);
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    private void need(String field, long length) {
        if (in.remaining() < length) {
            throw new MalformedException(
                    "%s: %d bytes are left (expected: %d)"
                            .formatted(field, in.remaining(), length));
        }
    }
}
