package io.epmesh.api.config;

import java.util.List;

/// Interprets the settings that a running peer reports. Their values are spelled as the user wrote
/// them, and a peer of the previous release may lack a key.
public record ReportedSettings(List<Setting> settings) {
    /// {@return whether `node-tls` is on}
    public boolean nodeTls() {
        return has(ConfigurationKey.NODE_TLS, Syntax.BOOLEAN, true);
    }

    /// {@return whether `relay` is `all`}
    public boolean relaysAll() {
        return has(ConfigurationKey.RELAY, Syntax.RELAY_MODE, RelayMode.ALL);
    }

    private <T> boolean has(ConfigurationKey key, Syntax<T> syntax, T value) {
        return settings.stream()
                .filter(it -> it.key().equals(key.key()))
                .flatMap(it -> syntax.reader().apply(it.value()).stream())
                .anyMatch(value::equals);
    }
}
