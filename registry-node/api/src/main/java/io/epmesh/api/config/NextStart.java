package io.epmesh.api.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The configuration that the next start would use. Unlike a start, it reads on after an error,
/// with the default in place of the invalid value, so that one run shows all errors.
///
/// @param configuration empty if an error has ended the reading
/// @param invalid the keys whose values were replaced
public record NextStart(
        List<String> errors, Optional<Configuration> configuration, Set<ConfigurationKey> invalid) {

    public static NextStart read(
            Map<ConfigurationKey, String> flags,
            Optional<Path> file,
            Map<String, String> environment,
            CheckRequest request) {
        List<String> errors = new ArrayList<>();
        Sources sources;
        try {
            sources =
                    Sources.read(
                            flags,
                            file,
                            request.draft(),
                            environment,
                            it -> errors.add(message(it)));
        } catch (ConfigurationException unreadable) {
            errors.add(message(unreadable));
            return new NextStart(errors, Optional.empty(), Set.of());
        }
        for (Setting override : request.overrides()) {
            sources = sources.with(override);
        }
        HostFacts facts = HostFacts.read(environment);
        return read(sources, errors, it -> complete(it, facts));
    }

    /// Reads only the given settings, without the choices that a start saves or makes.
    public static NextStart read(Sources sources, HostFacts facts) {
        return read(sources, new ArrayList<>(), it -> Configuration.of(it, facts));
    }

    private interface Reader {
        Configuration read(Sources sources) throws ConfigurationException;
    }

    private static NextStart read(Sources given, List<String> errors, Reader reader) {
        Set<ConfigurationKey> invalid = EnumSet.noneOf(ConfigurationKey.class);
        Sources sources = given;
        while (true) {
            try {
                return new NextStart(errors, Optional.of(reader.read(sources)), invalid);
            } catch (ConfigurationException e) {
                errors.add(message(e));
                if (e.key().isEmpty() || !invalid.add(e.key().get())) {
                    return new NextStart(errors, Optional.empty(), invalid);
                }
                sources = withoutError(sources, e.key().get());
            }
        }
    }

    /// Adds the choices that earlier starts have saved, and the one that this start would make.
    private static Configuration complete(Sources given, HostFacts facts)
            throws ConfigurationException {
        Sources sources = PortBase.withSaved(SavedPort.withAddresses(given, facts, false), facts);
        Configuration usual = Configuration.of(sources, facts);
        return PortBase.move(usual, sources, facts).map(PortBase.Move::moved).orElse(usual);
    }

    /// Replaces an invalid value. Without its key, a configuration would have further errors that
    /// the operator need not fix, so the settings that need a key are replaced too.
    private static Sources withoutError(Sources sources, ConfigurationKey key) {
        Setting insecure = new Setting(ConfigurationKey.INSECURE_GOSSIP.key(), "true", "default");
        return switch (key) {
            case KEY_FILE -> sources.without(key).without(ConfigurationKey.NODE_TLS).with(insecure);
            case INSECURE_GOSSIP -> sources.with(insecure);
            default -> sources.without(key);
        };
    }

    private static String message(ConfigurationException error) {
        return String.valueOf(error.getMessage());
    }
}
