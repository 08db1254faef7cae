package io.epmesh.core.log;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.epmesh.api.json.EventJson;
import io.epmesh.names.events.Event;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.logging.Formatter;
import java.util.logging.LogRecord;
import java.util.stream.Stream;

/// Writes each message as one line of JSON: `{"at","level","source","message"}`, plus `"thrown"`
/// for a stack trace. An event has its own fields instead of the message.
final class JsonFormatter extends Formatter {
    private static final JsonFactory FACTORY = JsonFactory.builder().build();

    @Override
    public String format(LogRecord entry) {
        StringWriter line = new StringWriter();
        try (JsonGenerator json = FACTORY.createGenerator(line)) {
            json.writeStartObject();
            Optional<Event> event = event(entry);
            if (event.isEmpty()) {
                json.writeStringField("at", Instant.ofEpochMilli(entry.getMillis()).toString());
            }
            json.writeStringField("level", TextFormatter.level(entry.getLevel()));
            json.writeStringField("source", TextFormatter.source(entry));
            if (event.isPresent()) {
                EventJson.fields(json, event.get());
            } else {
                String message = formatMessage(entry);
                json.writeStringField("message", message == null ? "" : message);
            }
            if (entry.getThrown() != null) {
                json.writeStringField("thrown", TextFormatter.trace(entry.getThrown()));
            }
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory", e);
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
