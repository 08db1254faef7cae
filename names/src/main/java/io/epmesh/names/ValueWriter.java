package io.epmesh.names;

import io.epmesh.base.bytes.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Writes the fields of a replicated value: big-endian numbers, and texts and bytes after a 16-bit
/// length. New fields are only added at the end, where readers skip what they do not know.
public final class ValueWriter {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream(128);

    public ValueWriter u8(int value) {
        out.write(value);
        return this;
    }

    ValueWriter u16(int value) {
        return u8(value >>> 8).u8(value);
    }

    public ValueWriter u32(long value) {
        return u16((int) (value >>> 16)).u16((int) value);
    }

    public ValueWriter i64(long value) {
        out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
        return this;
    }

    ValueWriter bytes(byte[] value) {
        Ranges.check("length", value.length, 0, 0xffff);
        u16(value.length);
        out.writeBytes(value);
        return this;
    }

    public ValueWriter text(String value) {
        return bytes(value.getBytes(StandardCharsets.UTF_8));
    }

    ValueWriter texts(List<String> values) {
        u16(values.size());
        values.forEach(this::text);
        return this;
    }

    public Bytes toBytes() {
        return Bytes.copyOf(out.toByteArray());
    }
}
