package io.epmesh.cli.doctor;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/// Writes findings as JSON.
public final class CheckResultJson {
    private static final JsonFactory FACTORY =
            JsonFactory.builder().build().disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);

    private CheckResultJson() {}

    /// Writes `{"findings":[{"step","well","checked","text","advice"}]}` and leaves the stream
    /// open. `advice` is absent if there is nothing to do.
    public static void write(OutputStream out, List<CheckResult> findings) throws IOException {
        try (JsonGenerator json = FACTORY.createGenerator(out)) {
            json.writeStartObject();
            json.writeArrayFieldStart("findings");
            for (CheckResult finding : findings) {
                json.writeStartObject();
                json.writeStringField("step", finding.step());
                json.writeBooleanField("well", finding.isOk());
                json.writeBooleanField("checked", finding.isChecked());
                json.writeStringField("text", finding.text());
                if (!finding.advice().isEmpty()) {
                    json.writeStringField("advice", finding.advice());
                }
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeEndObject();
        }
    }
}
