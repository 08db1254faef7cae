package io.epmesh.api.config;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The configuration is invalid. The message names the value, what is expected, and the value's
/// origin. The program exits with code 2.
public final class ConfigurationException extends Exception {
    private static final long serialVersionUID = 1;

    private final @Nullable ConfigurationKey key;

    /// Takes the errors of a reader that can continue after them.
    interface Handler {
        /// Stops at the first error.
        Handler THROW =
                error -> {
                    throw error;
                };

        void handle(ConfigurationException error) throws ConfigurationException;
    }

    public ConfigurationException(String message) {
        this(null, message);
    }

    ConfigurationException(@Nullable ConfigurationKey key, String message) {
        super(message);
        this.key = key;
    }

    /// The key whose value must change, if the error is about one.
    Optional<ConfigurationKey> key() {
        return Optional.ofNullable(key);
    }
}
