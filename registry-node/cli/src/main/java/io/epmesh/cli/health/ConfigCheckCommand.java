package io.epmesh.cli.health;

import com.fasterxml.jackson.core.JsonGenerator;
import io.epmesh.api.config.AddressSelector;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.FileCheck;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.ListenCheck;
import io.epmesh.api.config.NextStart;
import io.epmesh.api.config.Obstacle;
import io.epmesh.api.config.SavedPort;
import io.epmesh.api.config.Setting;
import io.epmesh.api.config.Sources;
import io.epmesh.api.json.MeshJson;
import io.epmesh.cli.command.Arguments;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Format;
import io.epmesh.cli.terminal.Table;
import io.epmesh.cli.terminal.Terminal;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The command `config check`.
public final class ConfigCheckCommand implements Command {
    private final PeerOptions peer;

    /// A package's launcher names the service's file.
    private Optional<Path> config =
            Optional.ofNullable(System.getProperty("epmesh.config"))
                    .map(Path::of)
                    .filter(Files::exists);

    public ConfigCheckCommand(Terminal terminal) {
        peer = new PeerOptions(terminal);
    }

    @Override
    public Usage usage() {
        return new Usage("Checks whether a peer could start with a configuration.")
                .option(
                        "--config",
                        "FILE",
                        "the file to check (default: /etc/epmesh.conf, if it exists)",
                        text -> config = Optional.of(Arguments.file("--config", text)))
                .option(
                        "--format",
                        "FORMAT",
                        "table (default) or json",
                        text -> peer.format = Usage.choice(Format.class, "--format", text))
                .note(
                        "It changes nothing, and needs no running peer. If one runs, its own ports"
                                + " count as free. The exit code is 2 if there are errors. Run it"
                                + " as root or as the peer's user.")
                .example("epmesh config check --config epmesh.conf");
    }

    @Override
    public int run() throws IOException, InterruptedException {
        NextStart next = NextStart.read(config, peer.terminal().environment());
        List<String> errors = new ArrayList<>(next.errors());
        if (next.configuration().isPresent()) {
            obstacles(next.configuration().get()).stream()
                    .filter(it -> !next.invalid().contains(it.key()))
                    .map(Obstacle::sentence)
                    .forEach(errors::add);
        }
        if (peer.format == Format.JSON) {
            peer.json(out -> write(out, errors));
        } else if (errors.isEmpty()) {
            String source = config.map(Path::toString).orElse("the defaults and this environment");
            peer.terminal().out().println(Table.printable("ok: a peer can start with " + source));
        } else {
            errors.forEach(peer.terminal()::error);
        }
        return errors.isEmpty() ? ExitCode.OK : ExitCode.USAGE;
    }

    private List<Obstacle> obstacles(Configuration next) throws InterruptedException {
        Optional<Configuration> running = running(next);
        List<Obstacle> found = new ArrayList<>(FileCheck.obstacles(next, config, running));
        for (Setting setting : next.settings()) {
            if (AddressSelector.lacksMatch(setting)) {
                found.add(
                        new Obstacle(
                                ConfigurationKey.of(setting.key()).orElseThrow(),
                                "this host has no address in " + setting.value()));
            }
        }
        found.addAll(ListenCheck.obstacles(next, running));
        return found;
    }

    /// Finds the peer that a restart would replace. It is looked for at the port that the data
    /// directory has recorded too, because the file may change `epmd-port`.
    private Optional<Configuration> running(Configuration next) {
        return peerAt(new SavedPort(next).lastServed())
                .filter(it -> it.dataDir().equals(next.dataDir()))
                .or(() -> peerAt(next.epmd().port()));
    }

    private Optional<Configuration> peerAt(int port) {
        try {
            Optional<Sources> sources = port == 0 ? Optional.empty() : peer.sourcesOfPeer(port);
            HostFacts facts = HostFacts.read(peer.terminal().environment());
            return sources.isEmpty()
                    ? Optional.empty()
                    : Optional.of(Configuration.of(sources.get(), facts));
        } catch (ConfigurationException e) {
            peer.terminal()
                    .error("warning: the running peer's ports are unknown: " + e.getMessage());
            return Optional.empty();
        }
    }

    private static void write(OutputStream out, List<String> errors) throws IOException {
        try (JsonGenerator json = MeshJson.generator(out)) {
            json.writeStartObject();
            json.writeBooleanField("valid", errors.isEmpty());
            MeshJson.array(json, "errors", errors, JsonGenerator::writeString);
            json.writeEndObject();
        }
    }
}
