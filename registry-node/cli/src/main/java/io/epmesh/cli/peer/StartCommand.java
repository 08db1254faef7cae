package io.epmesh.cli.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.api.config.CheckRequest;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.Obstacle;
import io.epmesh.api.config.PortBase;
import io.epmesh.api.config.SavedPort;
import io.epmesh.api.config.Secrets;
import io.epmesh.api.config.Sources;
import io.epmesh.cli.check.RehearsalCodec;
import io.epmesh.cli.command.Arguments;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.HelpText;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.core.log.DaemonLog;
import io.epmesh.daemon.JvmDefaults;
import io.epmesh.daemon.Rehearsal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs a peer. Its options are the keys of the configuration.
public final class StartCommand implements Command {
    private final String description;
    private final List<String> examples;
    private final Terminal terminal;
    private final Starter starter;
    private final Map<ConfigurationKey, String> flags = new EnumMap<>(ConfigurationKey.class);
    private @Nullable Path config;
    private boolean imports;
    private boolean rehearses;

    private StartCommand(
            String description, List<String> examples, Terminal terminal, Starter starter) {
        this.description = description;
        this.examples = examples;
        this.terminal = terminal;
        this.starter = starter;
    }

    public static Command start(Terminal terminal, Starter starter) {
        return new StartCommand(
                "Runs a peer in the foreground. Each setting is an option.",
                List.of("epmesh start", "epmesh start --join h1,h2 --key-file mesh.pem"),
                terminal,
                starter);
    }

    /// The command `takeover`: a start that replaces another epmd.
    public static Command takeover(Terminal terminal, Starter starter) {
        StartCommand command =
                new StartCommand(
                        "Runs a peer in the foreground, in place of the epmd on this host, whose"
                                + " names stay registered.",
                        List.of("epmesh takeover --join h1,h2 --key-file mesh.pem"),
                        terminal,
                        starter);
        command.flags.put(ConfigurationKey.TAKEOVER, "true");
        return command;
    }

    /// The command `import`, which records the names for the next start to adopt.
    public static Command importing(Terminal terminal, Starter starter) {
        StartCommand command =
                new StartCommand(
                        "Saves the names of the epmd on this host in data-dir, for the next start"
                                + " to adopt. With --takeover, it also stops that epmd.",
                        List.of("epmesh import --data-dir /var/lib/epmesh"),
                        terminal,
                        starter);
        command.imports = true;
        return command;
    }

    /// The internal command [Rehearser#COMMAND].
    public static Command rehearsing(Terminal terminal, Starter starter) {
        StartCommand command =
                new StartCommand(
                        "Rehearses a start for 'config check'.", List.of(), terminal, starter);
        command.rehearses = true;
        return command;
    }

    @Override
    public Usage usage() {
        Usage usage = new Usage(description);
        for (ConfigurationKey.Group group : ConfigurationKey.Group.values()) {
            usage.heading(group.title());
            Stream.of(ConfigurationKey.values())
                    .filter(key -> key.group() == group)
                    .forEach(key -> add(key, usage));
        }
        usage.option(
                "--config",
                "FILE",
                "file with key = value lines; each option above is a key",
                text -> config = Arguments.file("--config", text));
        examples.forEach(usage::example);
        return usage.note(HelpText.CABLE);
    }

    private void add(ConfigurationKey key, Usage usage) {
        String name = "--" + key.key();
        String meaning = "%s (default: %s)".formatted(key.meaning(), key.byDefault());
        if (key.label().equals("BOOLEAN")) {
            usage.optional(name, key.label(), meaning, text -> flags.put(key, text));
        } else {
            usage.option(name, key.label(), meaning, text -> flags.put(key, text));
        }
    }

    @Override
    public int run() throws Exception {
        if (rehearses) {
            return rehearse();
        }
        JvmDefaults.apply();
        Configuration configuration;
        try {
            HostFacts facts = HostFacts.read(terminal.environment());
            Sources sources = PortBase.withSaved(sources(facts), facts);
            Configuration given = Configuration.of(sources, facts);
            Secrets.refuseAsLog(given, Optional.ofNullable(config));
            DaemonLog.setUp(given.logLevel(), given.logFormat(), given.logFile());
            configuration = PortBase.avoidConflict(given, sources, facts);
        } catch (ConfigurationException | IOException e) {
            terminal.error(String.valueOf(e.getMessage()));
            return ExitCode.USAGE;
        }
        try {
            int exit = starter.run(configuration);
            if (imports && exit == ExitCode.OK) {
                // Save a changed port-base now: import usually runs as root and sees the port
                // ranges of all nodes, which the service's user cannot.
                PortBase.saveMove(configuration);
            }
            return exit;
        } finally {
            DaemonLog.flush();
        }
    }

    private Sources sources(HostFacts facts) throws ConfigurationException {
        Sources sources = Sources.read(flags, Optional.ofNullable(config), terminal.environment());
        return SavedPort.withAddresses(sources, facts, imports);
    }

    private int rehearse() throws IOException, InterruptedException {
        CheckRequest request = RehearsalCodec.request(new String(System.in.readAllBytes(), UTF_8));
        List<Obstacle> found =
                Rehearsal.run(flags, Optional.ofNullable(config), terminal.environment(), request);
        terminal.out().print(RehearsalCodec.encode(found));
        return ExitCode.OK;
    }
}
