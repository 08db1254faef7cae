package io.epmesh.cli.loopback;

import static io.epmesh.base.Waits.HANG;
import static io.epmesh.base.Waits.HANG_MILLIS;
import static io.epmesh.base.Waits.LONG_TIMEOUTS_OPTION;
import static io.epmesh.base.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Runs shell commands as a user would, with the built `epmesh` on the `PATH`, in a directory of
/// their own, and kills what still runs at the end. Used by one thread.
final class Machine implements AutoCloseable {
    /// The jars under test: those of `bin/verify`, or those that this build has packaged.
    static final Path APP =
            Checkout.file(System.getProperty("epmesh.app", "registry-node/cli/target/app"));

    private static final Path BIN = Checkout.file("bin");

    private final Path home;
    private final List<Process> started = new ArrayList<>();

    /// A command that was started, and the file with all that it has printed.
    record Program(Process process, Path log) {
        /// Waits for the first output that matches.
        MatchResult awaitOutput(String regex) throws IOException {
            Pattern pattern = Pattern.compile(regex);
            await().until(() -> !process.isAlive() || pattern.matcher(output()).find());
            assertThat(output()).containsPattern(pattern);
            return pattern.matcher(output()).results().findFirst().orElseThrow();
        }

        String output() throws IOException {
            return Files.readString(log);
        }

        /// Kills the process with SIGKILL, and waits for it to exit.
        void kill() {
            process.destroyForcibly().onExit().join();
        }
    }

    Machine(Path home) throws IOException {
        this.home = home;
        if (System.getProperty("epmesh.app") == null) {
            run("'%s/test-lib/check-jars'".formatted(BIN));
        }
    }

    /// Starts a command. It should end in `exec`, so that killing it kills the program.
    Program start(String command) throws IOException {
        Path log = home.resolve(started.size() + ".log");
        ProcessBuilder shell = new ProcessBuilder("sh", "-ec", command);
        Map<String, String> variables = shell.environment();
        variables.keySet().removeIf(it -> it.matches("(EPMESH|XDG)_.*|ERL_(?!ZFLAGS).*"));
        variables.put("PATH", BIN + ":" + System.getenv("PATH"));
        variables.put("JAVA_HOME", System.getProperty("java.home"));
        variables.put("EPMESH_APP", APP.toString());
        // The system's resolver may know real hosts with the names that the tests use.
        variables.put(
                "EPMESH_JAVA_OPTIONS", "-Djdk.net.hosts.file=/dev/null " + LONG_TIMEOUTS_OPTION);
        variables.merge(
                "ERL_ZFLAGS", " -epmesh times [{all,%d}]".formatted(HANG_MILLIS), String::concat);
        variables.merge("ERL_ZFLAGS", " -kernel net_setuptime " + HANG.toSeconds(), String::concat);
        variables.put("XDG_STATE_HOME", home.resolve("state").toString());
        variables.put("XDG_CACHE_HOME", home.resolve("cache").toString());
        variables.put("XDG_CONFIG_HOME", home.resolve("config").toString());
        shell.directory(home.toFile()).redirectErrorStream(true).redirectOutput(log.toFile());
        started.add(shell.start());
        return new Program(started.getLast(), log);
    }

    /// Runs a command that must succeed, and returns its output.
    String run(String command) throws IOException {
        Program program = start(command);
        await().until(() -> !program.process().isAlive());
        assertThat(program.process().exitValue()).as("%s: %s", command, program.output()).isZero();
        return program.output();
    }

    @Override
    public void close() {
        started.forEach(it -> it.destroyForcibly().onExit().join());
    }
}
