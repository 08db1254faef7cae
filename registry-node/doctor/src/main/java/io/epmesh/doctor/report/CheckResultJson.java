package io.epmesh.doctor.report;

import io.epmesh.api.json.MeshJson;
import java.io.OutputStream;
import java.util.List;
import tools.jackson.core.JsonGenerator;

/// Writes results as JSON.
public final class CheckResultJson {
    private CheckResultJson() {}

    /// Writes `{"findings":[{"step","well","checked","text","advice"}]}` and leaves the stream
    /// open. `advice` is absent if there is nothing to do.
    public static void write(OutputStream out, List<CheckResult> results) {
        try (JsonGenerator json = MeshJson.generator(out)) {
            json.writeStartObject();
            json.writeArrayPropertyStart("findings");
            for (CheckResult result : results) {
                json.writeStartObject();
                json.writeStringProperty("step", result.step());
                json.writeBooleanProperty("well", result.isOk());
                json.writeBooleanProperty("checked", result.isChecked());
                json.writeStringProperty("text", result.text());
                if (!result.advice().isEmpty()) {
                    json.writeStringProperty("advice", result.advice());
                }
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeEndObject();
        }
    }
}
