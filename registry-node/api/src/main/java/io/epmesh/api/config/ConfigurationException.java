package io.epmesh.api.config;

/// The configuration is invalid. The message names the value, what is expected, and the value's
/// origin. The program exits with code 2.
public final class ConfigurationException extends Exception {
    private static final long serialVersionUID = 1;

    public ConfigurationException(String message) {
        super(message);
    }
}
