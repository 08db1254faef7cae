package io.epmesh.cli.session;

import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.Sources;
import io.epmesh.api.config.Syntax;
import io.epmesh.cli.command.Arguments;
import io.epmesh.cli.command.EndpointArgument;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.terminal.Format;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Timing;
import io.epmesh.doctor.Doctor;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The options of all commands that contact a peer: which peer, and the output format.
public final class PeerOptions {
    private final Terminal terminal;
    private final PeerFinder finder = new PeerFinder(this);
    private final Sessions sessions = new Sessions(this);

    public Format format = Format.TABLE;
    private @Nullable String epmdPort;
    private @Nullable Path config;
    private @Nullable String operatorFile;

    public PeerOptions(Terminal terminal) {
        this.terminal = terminal;
    }

    /// The usage of a command that asks a peer. The command adds its own options.
    public Usage usage(String description) {
        return new Usage(description)
                .option(
                        "--format",
                        "FORMAT",
                        "table (default) or json",
                        text -> format = Usage.choice(Format.class, "--format", text))
                .option(
                        "--epmd-port",
                        "PORT",
                        "port of the peer on this host",
                        text -> epmdPort = text)
                .option(
                        "--config",
                        "FILE",
                        "configuration file with epmd-port and operator-file",
                        text -> config = Arguments.file("--config", text))
                .option(
                        "--operator-file",
                        "FILE",
                        "file with the token for changes (default: the one that the peer names)",
                        text -> operatorFile = text);
    }

    /// The file of `--config`.
    public Optional<Path> config() {
        return Optional.ofNullable(config);
    }

    public Terminal terminal() {
        return terminal;
    }

    public PeerFinder finder() {
        return finder;
    }

    public Sessions sessions() {
        return sessions;
    }

    public LocalPeer local() {
        return new LocalPeer(this);
    }

    public Output output() {
        return new Output(terminal, format);
    }

    public Timing timing() {
        return terminal.timing();
    }

    /// The checks of `epmesh doctor`, with this command's timeouts.
    public Doctor doctor() {
        return new Doctor(timing().deadlines());
    }

    /// Whether reads go to the forwarded port of `EPMESH_VIA`. The flag `--epmd-port` overrides it.
    public boolean isForwarded() {
        return !via().isEmpty() && epmdPort == null;
    }

    String via() {
        return terminal.environment().getOrDefault("EPMESH_VIA", "");
    }

    public Sources sources() throws ConfigurationException {
        Map<ConfigurationKey, String> flags = new EnumMap<>(ConfigurationKey.class);
        if (epmdPort != null) {
            flags.put(ConfigurationKey.EPMD_PORT, epmdPort);
        }
        if (operatorFile != null) {
            flags.put(ConfigurationKey.OPERATOR_FILE, operatorFile);
        }
        return Sources.read(flags, Optional.ofNullable(config), terminal.environment());
    }

    /// The EPMD port of this host's peer.
    public int port() throws ConfigurationException {
        return EndpointArgument.epmdPort(sources());
    }

    /// The data directory according to this command's flags, environment and configuration file. A
    /// running peer is not asked.
    public Path dataDir(HostFacts host) throws ConfigurationException {
        return sources()
                .value(ConfigurationKey.DATA_DIR, host.stateDir().toString(), Syntax.DIRECTORY);
    }
}
