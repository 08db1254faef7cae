package io.epmesh.api.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.module.ModuleDescriptor.Version;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;

/// The version of epmesh, which the build writes into a resource.
public final class SoftwareVersion {
    /// Read once, because the welcome of every session contains it.
    private static final String TEXT = read();

    /// The previous release, which is the oldest that this version works with.
    public static final String OLDEST_PEER = "0.10.0";

    /// What to do about a peer that is [#tooOld].
    public static final String UPGRADE_ADVICE = "upgrade that peer, one release at a time";

    private static final Pattern NUMBERED = Pattern.compile("[0-9]+[.][0-9]+[.][0-9]+(-\\w+)?");

    private SoftwareVersion() {}

    public static String text() {
        return TEXT;
    }

    /// Explains that a peer is too old for this version. Empty if it is not, or if its version is
    /// not known.
    ///
    /// @param peer the peer's name or address, for the sentence
    public static Optional<String> tooOld(String peer, String version) {
        if (!NUMBERED.matcher(version).matches()
                || Version.parse(version).compareTo(Version.parse(OLDEST_PEER)) >= 0) {
            return Optional.empty();
        }
        return Optional.of(
                "the peer %s runs epmesh %s, but version %s works only with %s or newer"
                        .formatted(peer, version, TEXT, OLDEST_PEER));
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
