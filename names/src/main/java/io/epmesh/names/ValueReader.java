package io.epmesh.names;

import io.epmesh.base.bytes.Bytes;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Reads the fields of a replicated value that [ValueWriter] wrote.
public final class ValueReader {
    private final ByteBuffer in;

    private ValueReader(Bytes value) {
        this.in = ByteBuffer.wrap(value.toArray());
    }

    /// Builds a value from its bytes.
    public interface Layout<T> {
        T read(ValueReader in);
    }

    /// Reads a value; empty if its bytes do not fit `layout`. Such a value is still replicated, for
    /// peers that can read it.
    public static <T> Optional<T> read(Bytes value, Layout<T> layout) {
        try {
            return Optional.of(layout.read(new ValueReader(value)));
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /// Whether a field follows that older versions do not write.
    boolean hasMore() {
        return in.hasRemaining();
    }

    public int u8() {
        return in.get() & 0xff;
    }

    int u16() {
        return in.getShort() & 0xffff;
    }

    public long u32() {
        return in.getInt() & 0xffff_ffffL;
    }

    public long i64() {
        return in.getLong();
    }

    byte[] bytes() {
        int length = u16();
        if (length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    public String text() {
        return new String(bytes(), StandardCharsets.UTF_8);
    }

    List<String> texts() {
        int count = u16();
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            texts.add(text());
        }
        return texts;
    }
}
