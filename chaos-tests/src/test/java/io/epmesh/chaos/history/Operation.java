package io.epmesh.chaos.history;

import java.io.StringWriter;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.json.JsonMapper;

/// One thing that a process did or saw. `chaos-tests/README.md` lists the functions and their
/// fields.
///
/// @param process who: a client (`h3/writer`), a host or `nemesis`
/// @param function what, Jepsen's `f`
/// @param outcome how it ended
/// @param start microseconds from the start of the run to its start
/// @param end the same for its end
/// @param value the fields of the function
public record Operation(
        String process,
        String function,
        Outcome outcome,
        long start,
        long end,
        Map<String, String> value) {
    private static final JsonMapper JSON = new JsonMapper();

    /// Checks the times and copies the fields.
    public Operation {
        if (start < 0 || end < start) {
            throw new IllegalArgumentException(
                    "%s: %d..%d (expected: 0 <= start <= end)".formatted(function, start, end));
        }
        value = Collections.unmodifiableMap(new LinkedHashMap<>(value));
    }

    /// {@return the operations of a history that have one of these functions}
    public static List<Operation> select(List<Operation> history, String... functions) {
        Set<String> wanted = Set.of(functions);
        return history.stream().filter(op -> wanted.contains(op.function())).toList();
    }

    /// A field of the value.
    ///
    /// @param name of the field
    /// @return `""` if there is none with that name
    public String field(String name) {
        return value.getOrDefault(name, "");
    }

    /// Returns the operation's duration in microseconds.
    public long micros() {
        return end - start;
    }

    /// Returns this operation as one line of JSON, without a line terminator.
    public String toJson() {
        StringWriter line = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(line)) {
            json.writeStartObject();
            json.writeNumberProperty("start", start);
            json.writeNumberProperty("end", end);
            json.writeStringProperty("process", process);
            json.writeStringProperty("f", function);
            json.writeStringProperty("type", outcome.name().toLowerCase(Locale.ROOT));
            for (Map.Entry<String, String> field : value.entrySet()) {
                json.writeStringProperty(field.getKey(), field.getValue());
            }
            json.writeEndObject();
        }
        return line.toString();
    }

    /// Parses a line that [#toJson] wrote.
    ///
    /// @throws IllegalArgumentException if the line is not a valid operation
    public static Operation parse(String line) {
        Map<String, String> fields = new LinkedHashMap<>();
        try (JsonParser json = JSON.createParser(line)) {
            json.nextToken();
            while (json.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = json.currentName();
                json.nextToken();
                fields.put(name, json.getString());
            }
        } catch (JacksonException e) {
            throw new IllegalArgumentException("no operation: " + line, e);
        }
        return new Operation(
                take(fields, "process", line),
                take(fields, "f", line),
                Outcome.valueOf(take(fields, "type", line).toUpperCase(Locale.ROOT)),
                Long.parseLong(take(fields, "start", line)),
                Long.parseLong(take(fields, "end", line)),
                fields);
    }

    private static String take(Map<String, String> fields, String name, String line) {
        String text = fields.remove(name);
        if (text == null) {
            throw new IllegalArgumentException("no " + name + " in the operation: " + line);
        }
        return text;
    }
}
