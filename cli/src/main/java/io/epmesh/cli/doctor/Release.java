package io.epmesh.cli.doctor;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// What a running node was started from, as its command line shows.
///
/// @param process its directory in `/proc`
record Release(Path process) {
    private static final int MAX_BOOT_BYTES = 16 << 20;

    /// Whether the node could not load the distribution over TLS; false if we cannot tell. In
    /// embedded mode only the modules of the boot script exist. Otherwise those of the runtime's
    /// own libraries do too.
    boolean lacksSsl() {
        try {
            List<String> words =
                    List.of(
                            new String(Files.readAllBytes(process.resolve("cmdline")), UTF_8)
                                    .split("\0", -1));
            Optional<Path> boot = after("-boot", words).map(it -> file(it + ".boot"));
            if (boot.isEmpty()
                    || !Files.isRegularFile(boot.get())
                    || Files.size(boot.get()) > MAX_BOOT_BYTES
                    || Files.readString(boot.get(), ISO_8859_1).contains("inet_tls_dist")) {
                return false;
            }
            Optional<String> root = after("-root", words);
            return after("-mode", words).equals(Optional.of("embedded"))
                    || (root.isPresent() && !hasSsl(file(root.get()).resolve("lib")));
        } catch (IOException | InvalidPathException anotherUsersOrEnded) {
            return false;
        }
    }

    private static boolean hasSsl(Path libraries) throws IOException {
        try (DirectoryStream<Path> found = Files.newDirectoryStream(libraries, "ssl-*")) {
            return found.iterator().hasNext();
        }
    }

    /// A path as the process sees it, which may run in a container.
    private Path file(String path) {
        return Path.of(process.toString(), path.startsWith("/") ? "root" : "cwd", path);
    }

    private static Optional<String> after(String flag, List<String> words) {
        int at = words.indexOf(flag);
        return at < 0 || at + 1 == words.size() ? Optional.empty() : Optional.of(words.get(at + 1));
    }
}
