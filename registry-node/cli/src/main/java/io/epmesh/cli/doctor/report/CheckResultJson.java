package io.epmesh.cli.doctor.report;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/// Writes results as JSON.
public final class CheckResultJson {
    private static final JsonFactory FACTORY =
            JsonFactory.builder().build().disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);

    private CheckResultJson() {}

    /// Writes `{"findings":[{"step","well","checked","text","advice"}]}` and leaves the stream
    /// open. `advice` is absent if there is nothing to do.
    public static void write(OutputStream out, List<CheckResult> results) throws IOException {
        try (JsonGenerator json = FACTORY.createGenerator(out)) {
            json.writeStartObject();
            json.writeArrayFieldStart("findings");
            for (CheckResult result : results) {
                json.writeStartObject();
                json.writeStringField("step", result.step());
                json.writeBooleanField("well", result.isOk());
                json.writeBooleanField("checked", result.isChecked());
                json.writeStringField("text", result.text());
                if (!result.advice().isEmpty()) {
                    json.writeStringField("advice", result.advice());
                }
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeEndObject();
        }
    }
}
