package io.epmesh.addon.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.api.json.MeshJson;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import tools.jackson.core.JsonGenerator;

/// Writes `{"FIELD":[…]}` in parts.
final class JsonList<T> {
    private final String field;
    private final MeshJson.ElementWriter<T> writer;
    private String separator = "";
    private boolean begun;

    JsonList(String field, MeshJson.ElementWriter<T> writer) {
        this.field = field;
        this.writer = writer;
    }

    /// @param more whether another part follows
    ByteBuf part(boolean more, List<T> elements) {
        Reply.Body body = out -> write(out, more, elements);
        return body.toBuffer();
    }

    private void write(OutputStream out, boolean more, List<T> elements) throws IOException {
        if (!begun) {
            out.write("{\"%s\":[".formatted(field).getBytes(UTF_8));
            begun = true;
        }
        for (T element : elements) {
            out.write(separator.getBytes(UTF_8));
            separator = ",";
            try (JsonGenerator json = MeshJson.generator(out)) {
                writer.write(json, element);
            }
        }
        if (!more) {
            out.write("]}".getBytes(UTF_8));
        }
    }
}
