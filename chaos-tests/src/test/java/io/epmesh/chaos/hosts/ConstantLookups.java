package io.epmesh.chaos.hosts;

import static io.epmesh.chaos.hosts.Polling.awaitExit;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Keeps looking nodes up from a host, in its own process, at most a thousand times a second.
public final class ConstantLookups implements AutoCloseable {
    private final Process process;
    private final BufferedReader output;

    private ConstantLookups(Process process) {
        this.process = process;
        this.output = process.inputReader();
    }

    /// The result of the look-ups.
    ///
    /// @param count look-ups in total
    /// @param cutOff those whose connection was accepted, and then ended without an answer
    /// @param longestMillis the longest time between two answers for one node
    /// @param failures count of each other failure, as `{refused n1=3}`
    public record Outcome(int count, int cutOff, long longestMillis, String failures) {
        public boolean noneFailed() {
            return failures.equals("{}");
        }

        @Override
        public String toString() {
            return "%d lookups, %d cut off, longest time without an answer %d ms, failures %s"
                    .formatted(count, cutOff, longestMillis, failures);
        }
    }

    /// One node to look up.
    ///
    /// @param host address or name of the host whose EPMD is asked
    /// @param name its short name
    /// @param port the right answer
    public record Target(String host, String name, int port) {}

    /// Starts the look-ups. The first one is about to begin when this returns.
    public static ConstantLookups start(Host from, List<Target> targets) throws IOException {
        List<String> command = new ArrayList<>(inJava(LookupProgram.class));
        targets.forEach(each -> command.add(each.host() + "/" + each.name() + "/" + each.port()));
        ConstantLookups started =
                new ConstantLookups(
                        from.process(command.toArray(String[]::new))
                                .redirectError(ProcessBuilder.Redirect.INHERIT)
                                .start());
        if (!"started".equals(started.output.readLine())) {
            throw new AssertionError("the lookups did not start: " + command);
        }
        return started;
    }

    /// A command that runs a class of these tests.
    public static List<String> inJava(Class<?> program) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        URL location = program.getProtectionDomain().getCodeSource().getLocation();
        String classes = Path.of(URI.create(location.toString())).toString();
        return List.of(
                java,
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classes,
                program.getName());
    }

    /// Ends the look-ups, and returns their result.
    public Outcome stop() throws IOException {
        process.outputWriter().append("\n").flush();
        String line = String.valueOf(output.readLine());
        String[] words = line.split(" ", 4);
        if (words.length != 4) {
            throw new AssertionError("the lookups ended early: " + line);
        }
        return new Outcome(
                Integer.parseInt(words[0]),
                Integer.parseInt(words[1]),
                Long.parseLong(words[2]),
                words[3]);
    }

    @Override
    public void close() {
        awaitExit(process.destroyForcibly());
    }
}
