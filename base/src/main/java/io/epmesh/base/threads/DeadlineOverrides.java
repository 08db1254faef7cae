package io.epmesh.base.threads;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// Timeout overrides that a test passes to a process, in milliseconds:
/// `-Depmesh.test.deadlines=session=100,all=120000`. A timeout takes the value for its own name,
/// otherwise the value for `all`, otherwise its default. The property is not meant for users.
record DeadlineOverrides(Map<String, Duration> byName) implements Deadlines {
    static final String PROPERTY = "epmesh.test.deadlines";

    /// Parses a comma-separated list of `NAME=MILLISECONDS`.
    ///
    /// @throws IllegalArgumentException if the text has another form
    static Deadlines parse(String text) {
        Map<String, Duration> byName = new HashMap<>();
        for (String entry : text.split(",", -1)) {
            if (!entry.matches("[a-z]+=[0-9]{1,9}")) {
                throw new IllegalArgumentException(
                        "%s: '%s' (expected: NAME=MILLISECONDS)".formatted(PROPERTY, entry));
            }
            String[] parts = entry.split("=", 2);
            byName.put(parts[0], Duration.ofMillis(Long.parseLong(parts[1])));
        }
        return new DeadlineOverrides(Map.copyOf(byName));
    }

    @Override
    public Duration of(Duration defaultTimeout) {
        return byName.getOrDefault("all", defaultTimeout);
    }

    @Override
    public Duration of(String name, Duration defaultTimeout) {
        return byName.getOrDefault(name, of(defaultTimeout));
    }
}
