package io.epmesh.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The machine that runs the benchmark: its load, and commands on it.
final class Machine {
    private Machine() {}

    /// The one-minute load average. A value well above 0 means that other work disturbs a run.
    static String loadAverage() throws IOException {
        return Files.readString(Path.of("/proc/loadavg")).split(" ", 2)[0];
    }

    /// Runs a command to its end, and returns its output.
    ///
    /// @throws IOException with the command's output, if it fails
    static String run(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("%s: %s".formatted(String.join(" ", command), said));
        }
        return said;
    }

    /// Makes a key for a mesh.
    ///
    /// @param epmesh the program
    static Path newKey(Path epmesh, Path file) throws IOException, InterruptedException {
        run(List.of(epmesh.toString(), "keys", "new", file.toString()));
        return file;
    }
}
