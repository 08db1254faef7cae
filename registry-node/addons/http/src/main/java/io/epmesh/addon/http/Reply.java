package io.epmesh.addon.http;

import io.epmesh.api.json.MeshJson;
import io.epmesh.api.report.Staleness;
import io.epmesh.core.session.ListParts;
import io.epmesh.gossip.WriteOutcome;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// An HTTP response. The body is usually JSON.
///
/// @param headers in addition to those that every response has
record Reply(HttpResponseStatus status, Content content, Map<String, String> headers) {
    /// List elements in one part of a chunked body.
    private static final int PER_PART = 100;

    Reply {
        headers = Map.copyOf(headers);
    }

    sealed interface Content {
        /// A complete body, in a heap buffer.
        record Whole(ByteBuf bytes) implements Content {}

        /// A body of any length. Each part is produced when the client is ready for it.
        ///
        /// @param rest returns empty after the last part
        record Parts(ByteBuf first, Supplier<Optional<ByteBuf>> rest) implements Content {}
    }

    /// `{"FIELD":[…]}`, of any length.
    static <T> Reply list(
            String field,
            Iterator<T> elements,
            Predicate<T> wanted,
            MeshJson.ElementWriter<T> writer) {
        JsonList<T> json = new JsonList<>(field, writer);
        ListParts<T, ByteBuf> parts = new ListParts<>(elements, wanted, PER_PART, json::part);
        ByteBuf first = parts.get().orElseThrow();
        return new Reply(
                HttpResponseStatus.OK,
                parts.hasMore() ? new Content.Parts(first, parts) : new Content.Whole(first),
                headers("application/json"));
    }

    static Reply of(HttpResponseStatus status, Body body) {
        return new Reply(status, new Content.Whole(body.toBuffer()), headers("application/json"));
    }

    static Reply of(HttpResponseStatus status, byte[] body, String type) {
        return new Reply(status, new Content.Whole(Unpooled.wrappedBuffer(body)), headers(type));
    }

    private static Map<String, String> headers(String type) {
        return Map.of(
                HttpHeaderNames.CONTENT_TYPE.toString(),
                type,
                HttpHeaderNames.CACHE_CONTROL.toString(),
                "no-store");
    }

    static Reply ok(Body body) {
        return of(HttpResponseStatus.OK, body);
    }

    static Reply error(HttpResponseStatus status, String value, String expected) {
        return error(status, "%s (expected: %s)".formatted(value, expected));
    }

    static Reply error(HttpResponseStatus status, String text) {
        return of(status, out -> MeshJson.texts(out, Map.of("error", text)));
    }

    static Reply badRequest(IllegalArgumentException cause) {
        return error(HttpResponseStatus.BAD_REQUEST, String.valueOf(cause.getMessage()));
    }

    /// The response to a write.
    ///
    /// @param success the body if the write took effect
    static Reply ofWrite(WriteOutcome outcome, Body success) {
        return switch (outcome) {
            case WriteOutcome.Done _ -> ok(success);
            case WriteOutcome.Refused(String reason) -> error(HttpResponseStatus.CONFLICT, reason);
            case WriteOutcome.Unknown(String reason) ->
                    error(
                            HttpResponseStatus.GATEWAY_TIMEOUT,
                            "outcome unknown; the change may have taken effect: " + reason);
        };
    }

    /// Returns a copy with this header added or replaced.
    Reply with(CharSequence header, String value) {
        Map<String, String> more = new HashMap<>(headers);
        more.put(header.toString(), value);
        return new Reply(status, content, more);
    }

    /// Returns a copy whose body begins with the field `warning`. The body must be a JSON object
    /// with at least one field.
    Reply with(Staleness warning) {
        Body prefix = out -> MeshJson.warning(out, warning);
        ByteBuf first = prefix.toBuffer();
        return new Reply(
                status,
                switch (content) {
                    case Content.Whole(ByteBuf bytes) -> new Content.Whole(merged(first, bytes));
                    case Content.Parts(ByteBuf bytes, var rest) ->
                            new Content.Parts(merged(first, bytes), rest);
                },
                headers);
    }

    /// Merges the JSON objects `{a}` and `{b}` into `{a,b}`. It works on the bytes, because
    /// `second` may be only the first chunk of a body.
    private static ByteBuf merged(ByteBuf first, ByteBuf second) {
        return Unpooled.wrappedBuffer(
                first.setByte(first.writerIndex() - 1, ','), second.skipBytes(1));
    }

    interface Body {
        void write(OutputStream out) throws IOException;

        default ByteBuf toBuffer() {
            ByteBuf bytes = Unpooled.buffer();
            try (OutputStream out = new ByteBufOutputStream(bytes)) {
                write(out);
            } catch (IOException e) {
                throw new UncheckedIOException("writing to memory", e);
            }
            return bytes;
        }
    }
}
