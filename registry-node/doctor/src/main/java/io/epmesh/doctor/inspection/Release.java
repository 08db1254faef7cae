package io.epmesh.doctor.inspection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.epmesh.base.system.CommandLine;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;

/// What a running node was started from, as its command line shows.
///
/// @param process its directory in `/proc`
record Release(Path process) {
    private static final int MAX_BOOT_BYTES = 16 << 20;

    /// Whether the node's release lacks the modules for TLS distribution; false if unknown. In
    /// embedded mode only the boot script's modules are available. In interactive mode the
    /// runtime's `lib` directory counts too.
    boolean lacksSsl() {
        return CommandLine.read(process).filter(this::lacksSsl).isPresent();
    }

    private boolean lacksSsl(CommandLine line) {
        try {
            Optional<Path> boot = line.after("-boot").map(it -> file(it + ".boot"));
            if (boot.isEmpty()
                    || !Files.isRegularFile(boot.get())
                    || Files.size(boot.get()) > MAX_BOOT_BYTES
                    || Files.readString(boot.get(), ISO_8859_1).contains("inet_tls_dist")) {
                return false;
            }
            Optional<String> root = line.after("-root");
            return line.after("-mode").equals(Optional.of("embedded"))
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
}
