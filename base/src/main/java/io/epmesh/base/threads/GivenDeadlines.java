package io.epmesh.base.threads;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// The deadlines that a test gives to a process, in milliseconds:
/// `-Depmesh.test.deadlines=session=100,all=120000`. A deadline's own name comes before `all`, and
/// one that neither fits stays as usual. The property is not a setting for users.
record GivenDeadlines(Map<String, Duration> byName) implements Deadlines {
    static final String PROPERTY = "epmesh.test.deadlines";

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
        return new GivenDeadlines(Map.copyOf(byName));
    }

    @Override
    public Duration of(Duration usual) {
        return byName.getOrDefault("all", usual);
    }

    @Override
    public Duration of(String name, Duration usual) {
        return byName.getOrDefault(name, of(usual));
    }
}
