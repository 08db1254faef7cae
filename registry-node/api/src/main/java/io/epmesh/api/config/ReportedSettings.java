package io.epmesh.api.config;

import java.util.List;
import java.util.Optional;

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

    /// {@return the value of a key; empty text if the peer lacks the key}
    public String value(String key) {
        return settings.stream()
                .filter(it -> it.key().equals(key))
                .map(Setting::value)
                .findFirst()
                .orElse("");
    }

    private <T> boolean has(ConfigurationKey key, Syntax<T> syntax, T value) {
        return syntax.reader().apply(value(key.key())).equals(Optional.of(value));
    }
}
