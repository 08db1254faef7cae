package io.epmesh.epmd;

import static io.epmesh.base.Waits.HANG;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs a program to its end, with its own environment.
///
/// @param program path or name on the PATH
/// @param environment variables to set; the test's are inherited, except those of epmd and epmesh
record CommandLine(String program, Map<String, String> environment) {
    /// The exit code and the output, whose bytes are read as Latin-1.
    record Result(int code, String output, String error) {}

    /// The `bin` directory of the source tree.
    static Path bin() {
        return Checkout.file("bin");
    }

    /// A copy of the script `bin/epmd` with different timeouts. It uses the files of the source
    /// tree.
    ///
    /// @param limit the timeout for an answer, and for the start of a peer
    static CommandLine ours(Path directory, Duration limit) throws IOException {
        Path copy = Files.createTempDirectory(directory, "bin").resolve("epmd");
        String script = Files.readString(bin().resolve("epmd"));
        script = assign(script, "root", "'" + bin().getParent() + "'");
        script = assign(script, "start_seconds", "" + limit.toSeconds());
        script = assign(script, "answer_seconds", "" + limit.toSeconds());
        Files.writeString(copy, script);
        Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("rwx------"));
        return new CommandLine(copy.toString(), Map.of());
    }

    private static String assign(String script, String variable, String value) {
        Matcher line = Pattern.compile("(?m)^" + variable + "=.*").matcher(script);
        assertThat(line.find()).as("bin/epmd sets %s", variable).isTrue();
        return line.replaceFirst(Matcher.quoteReplacement(variable + "=" + value));
    }

    static CommandLine theirs() {
        return new CommandLine("epmd", Map.of());
    }

    CommandLine with(String name, String value) {
        Map<String, String> more = new HashMap<>(environment);
        more.put(name, value);
        return new CommandLine(program, more);
    }

    Result run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(program));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(CommandLine::isOurs);
        builder.environment().putAll(environment);
        Path error = Files.createTempFile("epmd-error", ".txt");
        try {
            Process process = builder.redirectError(error.toFile()).start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), ISO_8859_1);
            assertThat(process.waitFor(HANG)).isTrue();
            return new Result(process.exitValue(), output, Files.readString(error, ISO_8859_1));
        } finally {
            Files.delete(error);
        }
    }

    private static boolean isOurs(String name) {
        return name.startsWith("ERL_EPMD")
                || name.startsWith("EPMESH_")
                || name.startsWith("LISTEN_");
    }
}
