package io.epmesh.chaos.hosts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Programs that the tests compile. Each test process compiles one when it first needs it, and
/// removes all of them when it ends.
final class Compiled {
    private static final Path ALL =
            Path.of("target", "compiled-" + ProcessHandle.current().pid()).toAbsolutePath();

    private static final Set<String> DONE = new HashSet<>();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(Compiled::remove, "remove-compiled"));
    }

    private Compiled() {}

    /// Returns the directory of a program.
    ///
    /// @param script shell commands that compile the program into the current directory
    /// @param arguments of the script, from `$1`
    static synchronized Path once(String name, String script, String... arguments) {
        Path directory = ALL.resolve(name);
        if (!DONE.contains(name)) {
            try {
                Files.createDirectories(directory);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            ProcessBuilder shell = new ProcessBuilder("sh", "-ec", script, name);
            shell.command().addAll(List.of(arguments));
            Commands.run(shell.directory(directory.toFile())).orFail();
            DONE.add(name);
        }
        return directory;
    }

    private static void remove() {
        try {
            Hosts.removeTree(ALL);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
