package io.epmesh.addon.http;

import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import java.util.Optional;

/// What a write expects of its resource (RFC 9110, section 13.1). No resource has an entity tag, so
/// `*` is the only value.
///
/// @param mustExist whether the request has `If-Match`
/// @param mustNotExist whether it has `If-None-Match`
record Precondition(boolean mustExist, boolean mustNotExist) {
    /// @throws IllegalArgumentException if a header has another value
    static Precondition of(HttpHeaders headers) {
        return new Precondition(has(headers, "If-Match"), has(headers, "If-None-Match"));
    }

    private static boolean has(HttpHeaders headers, String name) {
        List<String> values = headers.getAll(name);
        if (!values.stream().allMatch("*"::equals)) {
            throw new IllegalArgumentException(
                    "%s: %s (expected: *, since there are no entity tags)"
                            .formatted(name, String.join(", ", values)));
        }
        return !values.isEmpty();
    }

    /// Says why the write must not happen; empty if it may.
    Optional<String> violation(boolean exists) {
        if (exists && mustNotExist) {
            return Optional.of("exists (expected by If-None-Match: it does not)");
        }
        if (!exists && mustExist) {
            return Optional.of("does not exist (expected by If-Match: it does)");
        }
        return Optional.empty();
    }
}
