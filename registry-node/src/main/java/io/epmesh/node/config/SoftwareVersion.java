package io.epmesh.node.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Properties;

/// The version of epmesh, which the build writes into a resource.
public final class SoftwareVersion {
    private SoftwareVersion() {}

    public static String text() {
        Properties properties = new Properties();
        try (InputStream in = SoftwareVersion.class.getResourceAsStream("version.properties")) {
            properties.load(Objects.requireNonNull(in, "version.properties"));
        } catch (IOException e) {
            throw new UncheckedIOException("version.properties", e);
        }
        return Objects.requireNonNull(properties.getProperty("version"), "version");
    }
}
