package io.epmesh.api.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Properties;

/// The version of epmesh, which the build writes into a resource.
public final class SoftwareVersion {
    /// Read once, because the welcome of every session contains it.
    private static final String TEXT = read();

    private SoftwareVersion() {}

    public static String text() {
        return TEXT;
    }

    private static String read() {
        Properties properties = new Properties();
        try (InputStream in = SoftwareVersion.class.getResourceAsStream("version.properties")) {
            properties.load(Objects.requireNonNull(in, "version.properties"));
        } catch (IOException e) {
            throw new UncheckedIOException("version.properties", e);
        }
        return Objects.requireNonNull(properties.getProperty("version"), "version");
    }
}
