package io.epmesh.epmd.sockets;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Derives a connection limit from the process's limit on open files, leaving enough descriptors
/// for files, other sockets, and queries to the system.
public final class OpenFiles {
    private static final Path LIMITS = Path.of("/proc/self/limits");
    private static final String LIMIT = "Max open files";

    /// An eighth of the descriptors is reserved for other uses than EPMD connections, clamped to
    /// these two bounds: the minimum that a peer needs, and the most that it can use.
    private static final int MIN_RESERVED = 128;

    private static final int MAX_RESERVED = 1_024;
    private static final int MIN_CONNECTIONS = 16;

    private OpenFiles() {}

    /// The maximum number of concurrent connections; `Integer.MAX_VALUE` if the limit on open files
    /// is unknown.
    public static int connections() {
        try {
            return Files.readAllLines(LIMITS).stream()
                    .filter(line -> line.startsWith(LIMIT))
                    .map(line -> line.substring(LIMIT.length()).strip().split("\\s+", -1)[0])
                    .filter(soft -> soft.matches("[0-9]{1,9}"))
                    .mapToInt(soft -> connections(Integer.parseInt(soft)))
                    .findFirst()
                    .orElse(Integer.MAX_VALUE);
        } catch (IOException notLinux) {
            return Integer.MAX_VALUE;
        }
    }

    public static int connections(int files) {
        return Math.max(MIN_CONNECTIONS, files - Math.clamp(files / 8, MIN_RESERVED, MAX_RESERVED));
    }
}
