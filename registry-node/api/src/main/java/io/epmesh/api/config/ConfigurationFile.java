package io.epmesh.api.config;

import io.epmesh.base.files.TextFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Reads `key = value` lines. A `#` begins a comment, at the start of a line or after white space.
final class ConfigurationFile {
    private static final int MAX_BYTES = 1 << 20;

    private ConfigurationFile() {}

    static Map<ConfigurationKey, Setting> read(Path path, ConfigurationException.Handler errors)
            throws ConfigurationException {
        return parse(path, text(path), errors);
    }

    static Map<ConfigurationKey, Setting> parse(
            Path path, String text, ConfigurationException.Handler errors)
            throws ConfigurationException {
        Map<ConfigurationKey, Setting> settings = new EnumMap<>(ConfigurationKey.class);
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).replaceFirst("(^|\\s)#.*", "").strip();
            if (!line.isEmpty()) {
                try {
                    add(settings, line, "file %s:%d".formatted(path, i + 1));
                } catch (ConfigurationException e) {
                    errors.handle(e);
                }
            }
        }
        return settings;
    }

    private static void add(Map<ConfigurationKey, Setting> settings, String line, String origin)
            throws ConfigurationException {
        Secrets.refuseKey(line, origin);
        int equals = line.indexOf('=');
        if (equals < 0) {
            throw isHarmless(line)
                    ? new ConfigurationException(
                            "'%s' (expected: key = value; from %s)".formatted(line, origin))
                    : notShown(origin);
        }
        // Web pages and word processors turn hyphens to dashes.
        String name = line.substring(0, equals).strip().replaceAll("[\u2010-\u2015\u2212]", "-");
        ConfigurationKey key =
                ConfigurationKey.of(name)
                        .orElseThrow(() ->
                                isMeantAsKey(name, line)
                                        ? Sources.unknown("key", name, keys(), origin)
                                        : notShown(origin));
        Setting setting = Sources.normalize(key, line.substring(equals + 1), origin);
        Setting first = settings.putIfAbsent(key, setting);
        if (first != null) {
            throw new ConfigurationException(
                    "%s: given twice (expected: once; from %s and %s)"
                            .formatted(name, first.origin(), origin));
        }
    }

    /// Whether an error message may quote the line, because it begins with a key whose value is
    /// never a secret.
    private static boolean isHarmless(String line) {
        return ConfigurationKey.of(line.split(":?\\s", 2)[0])
                .filter(it -> it != ConfigurationKey.JOIN && !it.key().endsWith("-file"))
                .isPresent();
    }

    /// Whether the line looks like a setting with a misspelled key, rather than a pasted secret. A
    /// secret token may contain `=` too, usually at its end, but it has no spaces.
    private static boolean isMeantAsKey(String name, String line) {
        return name.matches("[A-Za-z_. -]{1,40}")
                && (line.contains(" =")
                        || (!line.endsWith("=") && !Spelling.nearest(name, keys()).isEmpty()));
    }

    private static ConfigurationException notShown(String origin) {
        return new ConfigurationException(
                ("a line is not a setting. It is not shown, since it may be a secret (expected:"
                                + " key = value, with a key from 'epmesh help start'; from %s)")
                        .formatted(origin));
    }

    private static List<String> keys() {
        return Stream.of(ConfigurationKey.values()).map(ConfigurationKey::key).toList();
    }

    static String text(Path path) throws ConfigurationException {
        try {
            return TextFile.read(path, MAX_BYTES);
        } catch (NoSuchFileException e) {
            throw new ConfigurationException(
                    "configuration file %s: no such file (from flag --config)".formatted(path));
        } catch (AccessDeniedException e) {
            throw new ConfigurationException(
                    ("configuration file %s: this user cannot read it. Use sudo, or check the"
                                    + " modes of the file and its directory")
                            .formatted(path));
        } catch (TextFile.NotTextException e) {
            throw new ConfigurationException(
                    "configuration file %s: %s".formatted(path, e.getMessage()));
        } catch (IOException e) {
            throw new ConfigurationException(
                    "configuration file %s: cannot be read: %s".formatted(path, e));
        }
    }
}
