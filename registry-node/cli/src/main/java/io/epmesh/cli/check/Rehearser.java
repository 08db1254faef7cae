package io.epmesh.cli.check;

import io.epmesh.api.config.CheckRequest;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.Obstacle;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Rehearses a start in this process.
@FunctionalInterface
public interface Rehearser {
    /// The internal command that rehearses a start for another process. It takes the options of
    /// `start`, and uses [RehearsalCodec] on its standard input and output.
    String COMMAND = "rehearse-start";

    /// Returns what would go wrong in a start with these flags, this file and this environment.
    List<Obstacle> run(
            Map<ConfigurationKey, String> flags,
            Optional<Path> config,
            Map<String, String> environment,
            CheckRequest request)
            throws InterruptedException;
}
