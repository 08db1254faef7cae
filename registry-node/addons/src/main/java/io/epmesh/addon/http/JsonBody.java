package io.epmesh.addon.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// A request body: one JSON object of strings, lists of strings, numbers and booleans.
final class JsonBody {
    private static final JsonFactory FACTORY = JsonFactory.builder().build();

    private final Map<String, List<String>> lists = new HashMap<>();
    private final Map<String, String> texts = new HashMap<>();
    private final Map<String, Boolean> flags = new HashMap<>();
    private final Map<String, Number> numbers = new HashMap<>();

    private JsonBody() {}

    /// @param fields the allowed field names
    /// @throws IllegalArgumentException if the body is not such an object
    static JsonBody parse(String body, Set<String> fields) {
        JsonBody read = new JsonBody();
        try (JsonParser json = FACTORY.createParser(body)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw new IllegalArgumentException("body (expected: a JSON object)");
            }
            while (json.nextToken() != JsonToken.END_OBJECT) {
                String field = json.currentName();
                if (!fields.contains(field)) {
                    throw new IllegalArgumentException(
                            "field: %s (expected: one of %s)"
                                    .formatted(field, fields.stream().sorted().toList()));
                }
                if (read.has(field)) {
                    throw new IllegalArgumentException("%s (expected: once)".formatted(field));
                }
                json.nextToken();
                read.value(field, json);
            }
            if (json.nextToken() != null) {
                throw new IllegalArgumentException("body (expected: one JSON object)");
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("body (expected: a JSON object)", e);
        }
        return read;
    }

    private void value(String field, JsonParser json) throws IOException {
        switch (json.currentToken()) {
            case START_ARRAY -> {
                List<String> list = new ArrayList<>();
                while (json.nextToken() != JsonToken.END_ARRAY) {
                    if (json.currentToken() != JsonToken.VALUE_STRING) {
                        throw new IllegalArgumentException(
                                "%s (expected: a list of strings)".formatted(field));
                    }
                    list.add(json.getText());
                }
                lists.put(field, list);
            }
            case VALUE_STRING -> texts.put(field, json.getText());
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> numbers.put(field, json.getNumberValue());
            case VALUE_TRUE -> flags.put(field, true);
            case VALUE_FALSE -> flags.put(field, false);
            default ->
                    throw new IllegalArgumentException(
                            "%s (expected: a string, a list of strings, a number, or a boolean)"
                                    .formatted(field));
        }
    }

    /// A required list.
    List<String> list(String field) {
        return Optional.ofNullable(lists.get(field))
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "%s (expected: a list of strings)".formatted(field)));
    }

    /// A required port, whose range the caller checks.
    int port(String field) {
        if (numbers.get(field) instanceof Integer port) {
            return port;
        }
        throw new IllegalArgumentException("%s (expected: a number, 1..65535)".formatted(field));
    }

    boolean has(String field) {
        return lists.containsKey(field)
                || texts.containsKey(field)
                || flags.containsKey(field)
                || numbers.containsKey(field);
    }

    String text(String field, String defaultValue) {
        return value(field, defaultValue, texts, "a string");
    }

    boolean flag(String field) {
        return value(field, false, flags, "true or false");
    }

    private <T> T value(String field, T defaultValue, Map<String, T> values, String expected) {
        T value = values.get(field);
        if (value == null && has(field)) {
            throw new IllegalArgumentException("%s (expected: %s)".formatted(field, expected));
        }
        return value == null ? defaultValue : value;
    }
}
