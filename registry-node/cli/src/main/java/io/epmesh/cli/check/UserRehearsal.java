package io.epmesh.cli.check;

import io.epmesh.api.config.CheckRequest;
import io.epmesh.api.config.Obstacle;
import io.epmesh.api.config.PeerUser;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Rehearses a start in a second JVM that runs as another user. This needs root.
final class UserRehearsal {
    private UserRehearsal() {}

    /// @throws IOException if this system cannot run the program as that user
    static List<Obstacle> run(
            PeerUser user,
            Optional<Path> config,
            Map<String, String> environment,
            CheckRequest request)
            throws IOException, InterruptedException {
        // In a new session, the other user's process has no access to root's terminal.
        List<String> command = new ArrayList<>(List.of("setsid", "setpriv", "--init-groups"));
        command.add("--reuid=" + user.user().getName());
        command.add("--regid=" + user.group().getName());
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(List.of("io.epmesh.cli.Epmesh", Rehearser.COMMAND));
        config.ifPresent(it -> command.add("--config=" + it));
        Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
        try (RehearsalFiles files = RehearsalFiles.create(temporary, request)) {
            ProcessBuilder builder =
                    new ProcessBuilder(command)
                            .redirectInput(files.input().toFile())
                            .redirectOutput(files.output().toFile())
                            .redirectErrorStream(true);
            builder.environment().putAll(environment);
            Process process = builder.start();
            try {
                return files.obstacles(
                        process.waitFor(ConfigCheck.TIMEOUT_SECONDS, TimeUnit.SECONDS)
                                ? "exit code " + process.exitValue()
                                : "no result within %d s".formatted(ConfigCheck.TIMEOUT_SECONDS));
            } finally {
                process.destroyForcibly();
            }
        }
    }
}
