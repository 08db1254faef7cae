package io.epmesh.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.cli.Epmesh;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.Map;

/// The exit code and the output of a command that ran in this process.
public record Invocation(int exitCode, String out, String err) {
    public static Invocation of(Map<String, String> environment, String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Terminal terminal =
                new Terminal(
                        new PrintStream(out, true, UTF_8),
                        new PrintStream(err, true, UTF_8),
                        environment,
                        Timings.LONG_TIMEOUTS);
        int exitCode = Epmesh.run(terminal, _ -> 1, words);
        return new Invocation(exitCode, out.toString(UTF_8), err.toString(UTF_8));
    }

    /// Runs a command against the peer at a port of loopback.
    public static Invocation at(int port, String... words) {
        return of(Map.of("EPMESH_EPMD_PORT", "" + port), words);
    }

    public Invocation exits(int expected) {
        assertThat(exitCode).as("%s", this).isEqualTo(expected);
        return this;
    }
}
