package io.epmesh.epmd;

import static io.epmesh.base.Waits.HANG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.base.TestPorts;
import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/// OTP's epmd, running in the foreground on a free port until this object is closed.
final class RealEpmd implements AutoCloseable {
    private final Process process;
    private final int port;

    private RealEpmd(Process process, int port) {
        this.process = process;
        this.port = port;
    }

    /// The path of the installed program, if there is one.
    static Optional<Path> installed() {
        String path = System.getenv().getOrDefault("PATH", "");
        return Arrays.stream(path.split(Pattern.quote(File.pathSeparator), -1))
                .map(directory -> Path.of(directory, "epmd"))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /// Skips the calling test if epmd is not installed.
    static void assumeInstalled() {
        assumeTrue(installed().isPresent(), "skipped: epmd is not on the PATH (install Erlang)");
    }

    /// Starts epmd, and returns when it answers.
    static RealEpmd start(String... flags) throws IOException, InterruptedException {
        int port = TestPorts.reserve();
        List<String> command = new ArrayList<>(List.of("epmd", "-port", "" + port));
        command.addAll(List.of("-packet_timeout", "" + HANG.toSeconds()));
        command.addAll(List.of(flags));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(name -> name.startsWith("ERL_EPMD"));
        builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD);
        Process process = builder.start();
        assertThat(answers(process, port)).as("epmd runs on port %d", port).isTrue();
        return new RealEpmd(process, port);
    }

    /// Waits for an answer; false if the program ended.
    private static boolean answers(Process process, int port)
            throws IOException, InterruptedException {
        while (!process.waitFor(5, TimeUnit.MILLISECONDS)) {
            try (Wire wire = new Wire(InetAddress.getLoopbackAddress(), port)) {
                assertThat(wire.send("0001 6e").readAll()).isEqualTo("%08x".formatted(port));
                return true;
            } catch (ConnectException notYet) {
                assertThat(notYet).hasMessageContaining("refused");
            }
        }
        return false;
    }

    int port() {
        return port;
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /// Waits for epmd to exit, and returns its exit code.
    int exitCode() throws InterruptedException {
        assertThat(process.waitFor(HANG)).isTrue();
        return process.exitValue();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
