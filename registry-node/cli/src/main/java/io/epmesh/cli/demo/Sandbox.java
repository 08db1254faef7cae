package io.epmesh.cli.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.base.files.FileErrors;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/// The demo's processes and its temporary directory. The object's lock guards the list of
/// processes, because the shutdown hook also cleans up.
///
/// A separate shell, the cleaner, reads lines of process ids. At EOF it kills the processes of the
/// last line and removes the directory. So nothing is left even after `kill -9` of the demo.
final class Sandbox implements AutoCloseable {
    /// How long any step may take. Only a very busy machine needs more than seconds.
    static final Duration STEP_TIMEOUT = Duration.ofSeconds(60);

    private static final String CLEANUP_SCRIPT =
            """
            trap '' HUP INT QUIT TERM
            pids=
            while read -r line; do pids=$line; done
            if [ -n "$pids" ]; then kill -9 $pids 2>/dev/null; sleep 1; fi
            rm -rf -- "$0"
            """;

    /// The shell wrapper around each command. It ignores the terminal's signals, which only the
    /// demo should handle. It also waits for a line of input, so that no command runs before the
    /// cleaner knows its process id.
    private static final List<String> WRAPPER =
            List.of("/bin/sh", "-c", "trap '' HUP INT; read -r go && exec \"$@\"", "sh");

    private final Path directory;
    private final Map<String, String> environment;
    private final Process cleaner;
    private final PrintStream toCleaner;
    private final List<Process> processes = new ArrayList<>();
    private boolean closed;

    /// @param output standard output and error
    record Finished(int exit, String output) {}

    private Sandbox(Path directory, Map<String, String> environment) throws IOException {
        this.directory = directory;
        this.environment = environment;
        cleaner =
                new ProcessBuilder("/bin/sh", "-c", CLEANUP_SCRIPT, directory.toString())
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        toCleaner = new PrintStream(cleaner.getOutputStream(), true, UTF_8);
    }

    /// @param environment the user's variables; `TMPDIR` says where the directory goes
    static Sandbox create(Map<String, String> environment) throws DemoException {
        String tmpDir = environment.getOrDefault("TMPDIR", "");
        Path parent = Path.of(tmpDir.isEmpty() ? "/tmp" : tmpDir).toAbsolutePath();
        try {
            Sandbox sandbox = new Sandbox(newDirectory(parent), environment);
            Runtime.getRuntime().addShutdownHook(new Thread(sandbox::cleanUp, "demo-end"));
            return sandbox;
        } catch (IOException e) {
            throw new DemoException(
                    "cannot make a directory in %s: %s. Set TMPDIR to another place"
                            .formatted(parent, FileErrors.reason(e)));
        }
    }

    /// Creates a private directory. Its name is short, since the user sees it in commands.
    private static Path newDirectory(Path parent) throws IOException {
        String name = "epmesh-demo-%06x".formatted(new SecureRandom().nextInt(1 << 24));
        return Files.createDirectory(
                parent.resolve(name),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    Path directory() {
        return directory;
    }

    /// Prepares a process without the variables that would point it at a real peer or cluster.
    ProcessBuilder process(List<String> command) {
        List<String> words = new ArrayList<>(WRAPPER);
        words.addAll(command);
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(environment);
        builder.environment().keySet().removeIf(it -> it.matches("(EPMESH|ERL)_.*"));
        return builder;
    }

    synchronized Process start(ProcessBuilder builder) throws IOException {
        if (closed) {
            throw new IOException("the demo has ended");
        }
        Process process = builder.start();
        processes.add(process);
        sendPidsToCleaner();
        var _ = process.onExit().thenRun(this::sendPidsToCleaner);
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
        return process;
    }

    /// Runs a process and waits for it to exit.
    ///
    /// @param what identifies it in error messages
    Finished run(String what, ProcessBuilder builder)
            throws IOException, InterruptedException, DemoException {
        Path output = directory.resolve("output");
        Process process = start(builder.redirectOutput(output.toFile()));
        process.getOutputStream().close();
        if (!process.waitFor(STEP_TIMEOUT)) {
            throw new DemoException(
                    "'%s' did not end within %d s".formatted(what, STEP_TIMEOUT.toSeconds()),
                    read(output));
        }
        return new Finished(process.exitValue(), read(output));
    }

    static String read(Path file) throws IOException {
        return new String(Files.readAllBytes(file), UTF_8).stripTrailing();
    }

    /// Sends the ids of the running processes. The cleaner must forget those that have exited,
    /// because the system reuses ids.
    private synchronized void sendPidsToCleaner() {
        processes.removeIf(it -> !it.isAlive());
        toCleaner.println(
                processes.stream().map(it -> "" + it.pid()).collect(Collectors.joining(" ")));
    }

    /// Never returns if a signal is ending the program. Steps fail then because their processes are
    /// being killed, and the user should see no error for that.
    void blockIfShuttingDown() {
        while (isClosed()) {
            LockSupport.park();
        }
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    @Override
    public void close() throws DemoException {
        cleanUp();
        if (Files.exists(directory)) {
            throw new DemoException("cannot remove " + directory);
        }
    }

    private void cleanUp() {
        List<Process> running;
        synchronized (this) {
            closed = true;
            running = List.copyOf(processes);
        }
        for (Process process : running) {
            List<ProcessHandle> children = descendants(process);
            process.destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
        }
        running.forEach(Sandbox::awaitEnd);
        sendPidsToCleaner();
        toCleaner.close();
        awaitEnd(cleaner);
    }

    /// On Linux without `/proc` Java sees no processes, and `descendants` would throw.
    private static List<ProcessHandle> descendants(Process process) {
        return ProcessHandle.of(process.pid()).stream()
                .flatMap(ProcessHandle::descendants)
                .toList();
    }

    private static void awaitEnd(Process process) {
        try {
            process.waitFor(STEP_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the cleaner finishes on its own
        }
    }
}
