package io.epmesh.api.config;

import io.epmesh.base.files.TextFile;
import io.epmesh.gossip.transport.KeySource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The unparsed value of each key, with its origin. A flag overrides the environment, which
/// overrides the file.
public final class Sources {
    /// Variables that have our prefix but configure clients, not peers.
    private static final List<String> CLIENT_VARIABLES =
            List.of(
                    "EPMESH_PEER",
                    "EPMESH_VIA",
                    "EPMESH_AUTO_CONNECT",
                    "EPMESH_WAIT_SECONDS",
                    "EPMESH_WAIT_NODES",
                    "EPMESH_DRAINED",
                    "EPMESH_RESUME");

    /// The launcher reads this variable, and does not pass it on.
    private static final String LAUNCHER_VARIABLE = "EPMESH_JAVA_OPTIONS";

    /// Suffix of the defaults file, whose values the configuration file overrides. A package uses
    /// it for settings that only new installations get.
    private static final String DEFAULTS_SUFFIX = ".defaults";

    private static final String PREFIX = "EPMESH_";

    /// The variables that Kubernetes sets in all pods for a service called `epmesh` or `epmesh-…`.
    /// The pattern includes the value, because a service `epmesh-gossip` sets `EPMESH_GOSSIP_PORT`,
    /// which is also one of our variables.
    private static final Pattern SERVICE_LINK =
            Pattern.compile(
                    "\\w+_SERVICE_(HOST|PORT\\w*)=.*"
                            + "|\\w+_PORT_\\d+_(TCP|UDP|SCTP)\\w*=.*"
                            + "|\\w+_PORT=(tcp|udp|sctp)://.*");

    /// A value in plain quotes, or in the typographic ones of word processors and web pages.
    private static final Pattern QUOTED =
            Pattern.compile("[\"'\u2018-\u201f](.*)[\"'\u2018-\u201f]");

    private static final Pattern DOUBLE_QUOTE = Pattern.compile("[\"\u201c-\u201f]");

    private final Map<ConfigurationKey, Setting> given = new EnumMap<>(ConfigurationKey.class);

    /// The value of `EPMESH_KEY`, which must not get into a [Setting].
    private String keyText = "";

    private Sources() {}

    /// Merges the three sources.
    ///
    /// @param file the file of `--config`
    /// @throws ConfigurationException on an unknown key or variable, a duplicate key, or an
    ///   unreadable file
    public static Sources read(
            Map<ConfigurationKey, String> flags,
            Optional<Path> file,
            Map<String, String> environment)
            throws ConfigurationException {
        return read(
                flags, file, Optional.empty(), environment, ConfigurationException.Handler.THROW);
    }

    /// @param draft replaces the content of `file`
    /// @param errors takes the errors of single lines, and of the environment
    static Sources read(
            Map<ConfigurationKey, String> flags,
            Optional<Path> file,
            Optional<Draft> draft,
            Map<String, String> environment,
            ConfigurationException.Handler errors)
            throws ConfigurationException {
        Sources sources = new Sources();
        if (file.isPresent()) {
            Path defaults = Path.of(file.get() + DEFAULTS_SUFFIX);
            if (Files.exists(defaults)) {
                sources.given.putAll(ConfigurationFile.read(defaults, errors));
            }
        }
        if (draft.isPresent()) {
            sources.given.putAll(
                    ConfigurationFile.parse(draft.get().file(), draft.get().text(), errors));
        } else if (file.isPresent()) {
            sources.given.putAll(ConfigurationFile.read(file.get(), errors));
        }
        Map<String, String> variables = new HashMap<>(environment);
        variables.entrySet().removeIf(it -> isServiceLink(it.getKey(), it.getValue()));
        variables.remove(Secrets.KEY_VARIABLE);
        try {
            sources.readEnvironment(variables);
            sources.readKey(environment);
        } catch (ConfigurationException e) {
            errors.handle(e);
        }
        for (Map.Entry<ConfigurationKey, String> flag : flags.entrySet()) {
            ConfigurationKey key = flag.getKey();
            sources.given.put(key, normalize(key, flag.getValue(), "flag --" + key.key()));
        }
        return sources;
    }

    /// Parses the value of a key.
    ///
    /// @param byDefault the default as text, which must be valid
    /// @throws ConfigurationException if the syntax rejects the value
    public <T> T value(ConfigurationKey key, String byDefault, Syntax<T> syntax)
            throws ConfigurationException {
        Setting setting = setting(key, byDefault);
        Secrets.refuseInPlaceOfFile(key, setting);
        return syntax.read(setting.value())
                .orElseThrow(() ->
                        new ConfigurationException(
                                key,
                                "%s: %s (expected: %s; from %s)"
                                        .formatted(
                                                key.key(),
                                                setting.value().isEmpty() ? "''" : setting.value(),
                                                syntax.expected(),
                                                setting.origin())));
    }

    /// A copy with one value added or replaced. The setting's key must exist.
    public Sources with(Setting setting) {
        ConfigurationKey key = ConfigurationKey.of(setting.key()).orElseThrow();
        Sources copy = without(key);
        copy.given.put(key, setting);
        return copy;
    }

    /// A copy in which a key has its default.
    Sources without(ConfigurationKey key) {
        Sources copy = new Sources();
        copy.given.putAll(given);
        copy.keyText = keyText;
        copy.given.remove(key);
        return copy;
    }

    /// Returns the source of the mesh key; empty if there is no key. The placeholder
    /// [Secrets#NOT_SHOWN] stands for the variable `EPMESH_KEY`. If these settings were reported by
    /// a running peer, the variable's text is empty.
    Optional<KeySource> key() throws ConfigurationException {
        if (setting(ConfigurationKey.KEY_FILE, "").value().equals(Secrets.NOT_SHOWN)) {
            return Optional.of(new KeySource.Variable(Secrets.KEY_VARIABLE, keyText));
        }
        return value(ConfigurationKey.KEY_FILE, Syntax.NONE, Syntax.FILE).stream()
                .findFirst()
                .map(KeySource::of);
    }

    boolean has(ConfigurationKey key) {
        return given.containsKey(key);
    }

    Setting setting(ConfigurationKey key, String byDefault) {
        return given.getOrDefault(key, new Setting(key.key(), byDefault, "default"));
    }

    private static boolean isServiceLink(String variable, String value) {
        return variable.startsWith(PREFIX)
                && SERVICE_LINK.matcher(variable + "=" + value).matches();
    }

    private void readEnvironment(Map<String, String> environment) throws ConfigurationException {
        for (String variable : CLIENT_VARIABLES) {
            Secrets.refuseKey(environment.getOrDefault(variable, ""), "environment " + variable);
        }
        List<String> known = new ArrayList<>();
        for (ConfigurationKey key : ConfigurationKey.values()) {
            known.add(key.variable());
            key.alias().filter(it -> it.startsWith(PREFIX)).ifPresent(known::add);
        }
        known.addAll(CLIENT_VARIABLES);
        Optional<String> unknown =
                environment.keySet().stream()
                        .filter(name -> name.startsWith(PREFIX) && !known.contains(name))
                        .filter(name -> !environment.getOrDefault(name, "").isEmpty())
                        .min(Comparator.naturalOrder());
        if (unknown.isPresent()) {
            known.addAll(List.of(Secrets.KEY_VARIABLE, LAUNCHER_VARIABLE));
            throw unknown("variable", unknown.get(), known, "the environment");
        }
        for (ConfigurationKey key : ConfigurationKey.values()) {
            if (key.alias().isPresent()) {
                readAlias(key, key.alias().get(), environment);
            }
            Setting setting =
                    normalize(
                            key,
                            environment.getOrDefault(key.variable(), ""),
                            "environment " + key.variable());
            if (!setting.value().isEmpty()) {
                given.put(key, setting);
            }
        }
    }

    private void readKey(Map<String, String> environment) throws ConfigurationException {
        keyText = TextFile.plain(environment.getOrDefault(Secrets.KEY_VARIABLE, "")).strip();
        if (keyText.isEmpty()) {
            return;
        }
        ConfigurationKey key = ConfigurationKey.KEY_FILE;
        if (!environment.getOrDefault(key.variable(), "").isBlank()) {
            throw new ConfigurationException(
                    "%s and %s are both set (expected: one of them)"
                            .formatted(Secrets.KEY_VARIABLE, key.variable()));
        }
        given.put(
                key,
                new Setting(key.key(), Secrets.NOT_SHOWN, "environment " + Secrets.KEY_VARIABLE));
    }

    private void readAlias(ConfigurationKey key, String alias, Map<String, String> environment)
            throws ConfigurationException {
        String value = environment.get(alias);
        if (value == null || (value.isBlank() && key != ConfigurationKey.RELAXED_COMMAND_CHECK)) {
            return;
        }
        // As in epmd, any value of ERL_EPMD_RELAXED_COMMAND_CHECK counts as true.
        String text = key == ConfigurationKey.RELAXED_COMMAND_CHECK ? "true" : value;
        String converted = key == ConfigurationKey.EPMD_ADDRESS ? epmdAddresses(text) : text;
        given.put(key, normalize(key, converted, "environment " + alias));
    }

    /// As in epmd: extra separators are ignored, and an empty list means all.
    private static String epmdAddresses(String value) {
        String list = value.replaceAll("[,\\s]+", ",").replaceAll("^,|,$", "");
        return list.isEmpty() ? Syntax.ALL : list;
    }

    /// Trims a value and removes the quotes around it. Quotes come from other programs' file
    /// formats, for example through `docker --env-file`.
    ///
    /// @throws ConfigurationException if double quotes remain, or `join` contains credentials
    static Setting normalize(ConfigurationKey key, String text, String origin)
            throws ConfigurationException {
        String value = TextFile.plain(text).strip();
        // Checked first, since other messages and 'config show' repeat the value.
        Secrets.refuseKey(value, origin);
        if (key == ConfigurationKey.JOIN && value.matches("(?is).*(password=|://[^/][^?]*@).*")) {
            throw new ConfigurationException(
                    "join: a URL contains credentials (expected: ?user=NAME in the URL, and the"
                            + " password in join-password-file; from %s)".formatted(origin));
        }
        Matcher quoted = QUOTED.matcher(value);
        String unquoted = quoted.matches() ? quoted.group(1).strip() : value;
        if (DOUBLE_QUOTE.matcher(unquoted).find()) {
            Secrets.refuseInPlaceOfFile(key, new Setting(key.key(), unquoted, origin));
            throw new ConfigurationException(
                    "%s: %s has quotation marks (expected: the value without them; from %s)"
                            .formatted(key.key(), value, origin));
        }
        return new Setting(key.key(), unquoted, origin);
    }

    /// The error for an unknown key or variable, with a suggestion if a known one is similar.
    static ConfigurationException unknown(
            String kind, String name, List<String> known, String origin) {
        String hint =
                Spelling.didYouMean(Spelling.nearest(name, known))
                        .orElse("'epmesh help start' lists the keys");
        return new ConfigurationException(
                "unknown %s '%s' (from %s). %s".formatted(kind, name, origin, hint));
    }
}
