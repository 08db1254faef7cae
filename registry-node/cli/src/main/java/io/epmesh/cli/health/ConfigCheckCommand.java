package io.epmesh.cli.health;

import io.epmesh.api.config.Obstacle;
import io.epmesh.api.json.MeshJson;
import io.epmesh.cli.check.ConfigCheck;
import io.epmesh.cli.check.Rehearser;
import io.epmesh.cli.command.Arguments;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Format;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import tools.jackson.core.JsonGenerator;

/// The command `config check`.
public final class ConfigCheckCommand implements Command {
    private final PeerOptions peer;
    private final Rehearser rehearser;
    private Optional<Path> config = Optional.empty();

    public ConfigCheckCommand(PeerOptions peer, Rehearser rehearser) {
        this.peer = peer;
        this.rehearser = rehearser;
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
                        "It rehearses the start without joining the mesh, and needs no running"
                                + " peer. If one runs, its own ports count as free. For root, it"
                                + " runs with the settings of epmesh.service, or without that unit"
                                + " as the owner of data-dir. The exit code is 2 if there are"
                                + " errors. Warnings say what could not be checked.")
                .example("epmesh config check --config epmesh.conf");
    }

    @Override
    public int run() throws InterruptedException {
        ConfigCheck.Result result = new ConfigCheck(peer.terminal(), rehearser, config).start();
        List<String> errors = sentences(result, it -> !it.isWarning());
        List<String> warnings = sentences(result, Obstacle::isWarning);
        if (peer.format == Format.JSON) {
            peer.output().json(out -> write(out, errors, warnings));
        } else {
            errors.forEach(peer.terminal()::error);
            warnings.forEach(it -> peer.terminal().error("warning: " + it));
            if (errors.isEmpty()) {
                peer.terminal().printLine(summary(result));
            }
        }
        return errors.isEmpty() ? ExitCode.OK : ExitCode.USAGE;
    }

    private static List<String> sentences(ConfigCheck.Result result, Predicate<Obstacle> which) {
        return result.obstacles().stream().filter(which).map(Obstacle::sentence).toList();
    }

    private String summary(ConfigCheck.Result result) {
        String source =
                config.or(ConfigCheck::packagedFile)
                        .map(Path::toString)
                        .orElse("the defaults and this environment");
        return result.obstacles().isEmpty()
                ? "ok: %s can start with %s".formatted(result.peer(), source)
                : "no errors found in %s, but see the warnings".formatted(source);
    }

    private static void write(OutputStream out, List<String> errors, List<String> warnings) {
        try (JsonGenerator json = MeshJson.generator(out)) {
            json.writeStartObject();
            json.writeBooleanProperty("valid", errors.isEmpty());
            MeshJson.array(json, "errors", errors, JsonGenerator::writeString);
            if (!warnings.isEmpty()) {
                MeshJson.array(json, "warnings", warnings, JsonGenerator::writeString);
            }
            json.writeEndObject();
        }
    }
}
