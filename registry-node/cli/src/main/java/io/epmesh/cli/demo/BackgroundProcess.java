package io.epmesh.cli.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// A peer or a node that runs during the tour.
///
/// @param name identifies it in error messages
/// @param log receives its standard output and error
record BackgroundProcess(String name, Process process, Path log) {
    private static final int SHOWN_LINES = 15;

    static BackgroundProcess start(Sandbox sandbox, String name, ProcessBuilder builder, Path log)
            throws IOException {
        return new BackgroundProcess(
                name, sandbox.start(builder.redirectOutput(log.toFile())), log);
    }

    /// Waits for a complete line that contains `text`, and returns the rest of that line.
    ///
    /// @param verb completes the error message "did not …"
    String awaitLine(String text, String verb)
            throws IOException, InterruptedException, DemoException {
        StepDeadline deadline = new StepDeadline();
        do {
            checkAlive();
            Optional<String> line = lines().stream().filter(it -> it.contains(text)).findFirst();
            if (line.isPresent()) {
                return line.get().substring(line.get().indexOf(text) + text.length());
            }
        } while (deadline.pause());
        throw failure("did not %s within %d s".formatted(verb, Sandbox.STEP_TIMEOUT.toSeconds()));
    }

    void checkAlive() throws IOException, DemoException {
        if (!process.isAlive()) {
            throw failure("ended with exit code " + process.exitValue());
        }
    }

    private DemoException failure(String problem) throws IOException {
        List<String> lines = Sandbox.read(log).lines().toList();
        List<String> last = lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size());
        return new DemoException(name + " " + problem, String.join("\n", last));
    }

    private List<String> lines() throws IOException {
        String text = new String(Files.readAllBytes(log), UTF_8);
        return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
    }
}
