package io.epmesh.addon.http;

import io.epmesh.api.json.StrictJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;

/// A request body: one JSON object. Its getters throw `IllegalArgumentException` if a field has
/// another type, or is required and missing.
record JsonBody(Map<?, ?> values) {
    private static final String INVALID = "body (expected: one JSON object, with each field once)";

    /// @param fields the allowed field names
    /// @throws IllegalArgumentException if the body is not such an object
    static JsonBody parse(String body, Set<String> fields) {
        try (JsonParser json = StrictJson.READER.createParser(body)) {
            if (!(StrictJson.READER.anyFrom(json) instanceof Map<?, ?> values)
                    || json.nextToken() != null) {
                throw new IllegalArgumentException(INVALID);
            }
            for (Object field : values.keySet()) {
                if (!fields.contains(field)) {
                    throw expected(
                            "field: " + field, "one of " + fields.stream().sorted().toList());
                }
            }
            return new JsonBody(values);
        } catch (JacksonException e) {
            throw new IllegalArgumentException(INVALID, e);
        }
    }

    /// A required list.
    List<String> list(String field) {
        if (values.get(field) instanceof List<?> list
                && list.stream().allMatch(String.class::isInstance)) {
            return list.stream().map(String.class::cast).toList();
        }
        throw expected(field, "a list of strings");
    }

    /// A required port, whose range the caller checks.
    int port(String field) {
        return value(field, Integer.class, "a number, 1..65535");
    }

    boolean has(String field) {
        return values.containsKey(field);
    }

    Optional<String> text(String field) {
        return has(field) ? Optional.of(value(field, String.class, "a string")) : Optional.empty();
    }

    boolean flag(String field) {
        return has(field) && value(field, Boolean.class, "true or false");
    }

    private <T> T value(String field, Class<T> type, String description) {
        Object value = values.get(field);
        if (value == null || !type.isInstance(value)) {
            throw expected(field, description);
        }
        return type.cast(value);
    }

    private static IllegalArgumentException expected(String field, String description) {
        return new IllegalArgumentException("%s (expected: %s)".formatted(field, description));
    }
}
