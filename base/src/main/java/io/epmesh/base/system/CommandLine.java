package io.epmesh.base.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The command line of a process, from Linux's `/proc`. `ProcessHandle` would cut a long one short.
///
/// @param words the program, and then its arguments
public record CommandLine(List<String> words) {
    public CommandLine {
        words = List.copyOf(words);
    }

    /// Reads a command line. Bytes that are not UTF-8 are replaced.
    ///
    /// @param process its directory in `/proc`
    /// @return empty if the process has ended, or this user may not see it
    public static Optional<CommandLine> read(Path process) {
        try {
            String line = new String(Files.readAllBytes(process.resolve("cmdline")), UTF_8);
            return line.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new CommandLine(List.of(line.split("\0"))));
        } catch (IOException endedOrHidden) {
            return Optional.empty();
        }
    }

    /// {@return the argument that follows the first occurrence of any of `flags`}
    public Optional<String> after(String... flags) {
        Set<String> wanted = Set.of(flags);
        return words.stream().dropWhile(it -> !wanted.contains(it)).skip(1).findFirst();
    }
}
