package io.epmesh.core.log;

import io.epmesh.api.json.EventJson;
import io.epmesh.names.events.Event;
import java.io.StringWriter;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.logging.Formatter;
import java.util.logging.LogRecord;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/// Writes each message as one line of JSON: `{"at","level","source","message"}`, plus `"thrown"`
/// for a stack trace. An event has its own fields instead of the message.
final class JsonFormatter extends Formatter {
    private static final JsonFactory FACTORY = JsonFactory.builder().build();

    @Override
    public String format(LogRecord entry) {
        StringWriter line = new StringWriter();
        try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), line)) {
            json.writeStartObject();
            Optional<Event> event = event(entry);
            if (event.isEmpty()) {
                json.writeStringProperty("at", Instant.ofEpochMilli(entry.getMillis()).toString());
            }
            json.writeStringProperty("level", TextFormatter.level(entry.getLevel()));
            json.writeStringProperty("source", TextFormatter.source(entry));
            if (event.isPresent()) {
                EventJson.fields(json, event.get());
            } else {
                String message = formatMessage(entry);
                json.writeStringProperty("message", message == null ? "" : message);
            }
            if (entry.getThrown() != null) {
                json.writeStringProperty("thrown", TextFormatter.trace(entry.getThrown()));
            }
            json.writeEndObject();
        }
        return line.append('\n').toString();
    }

    private static Optional<Event> event(LogRecord entry) {
        return Stream.ofNullable(entry.getParameters())
                .flatMap(Arrays::stream)
                .filter(Event.class::isInstance)
                .map(Event.class::cast)
                .findFirst();
    }
}
