package io.epmesh.api.session;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// Writes and reads the body of a request or an answer. A `field` names the value in errors.
public record Codec<T>(BiConsumer<FieldWriter, T> writer, Function<FieldReader, T> reader) {
    /// The empty body.
    public static final Codec<Nothing> EMPTY = new Codec<>((_, _) -> {}, _ -> Nothing.NOTHING);

    public static Codec<String> text(String field) {
        return new Codec<>(FieldWriter::string, in -> in.string(field));
    }

    public static Codec<Boolean> bool(String field) {
        return new Codec<>(FieldWriter::bool, in -> in.bool(field));
    }

    public Codec<Optional<T>> optional(String field) {
        return new Codec<>((out, it) -> out.optional(it, writer), in -> in.optional(field, reader));
    }

    /// {@return the codec of a list of these values that is sent in several frames}
    public Codec<Part<T>> parts(String field) {
        return new Codec<>(
                (out, it) -> out.bool(it.more()).list(it.elements(), writer),
                in -> new Part<>(in.bool("more"), in.list(field, reader)));
    }

    ByteBuffer encode(T value) {
        FieldWriter out = new FieldWriter();
        writer.accept(out, value);
        return out.toBuffer();
    }
}
