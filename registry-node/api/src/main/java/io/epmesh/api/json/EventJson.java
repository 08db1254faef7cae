package io.epmesh.api.json;

import io.epmesh.names.events.Event;
import java.io.OutputStream;
import tools.jackson.core.JsonGenerator;

/// An event as JSON: `{"id","at","kind",…}` with the fields of its kind, all of them strings.
public final class EventJson {
    private EventJson() {}

    public static void write(OutputStream out, Event event) {
        MeshJson.object(out, json -> fields(json, event));
    }

    /// Writes the fields of an event into an object that is already open.
    public static void fields(JsonGenerator json, Event event) {
        json.writeStringProperty("id", event.id().toString());
        json.writeStringProperty("at", event.at().toString());
        json.writeStringProperty("kind", event.kind());
        for (Event.Field field : event.fields()) {
            json.writeStringProperty(field.key(), field.value());
        }
    }
}
