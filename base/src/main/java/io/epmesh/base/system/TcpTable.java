package io.epmesh.base.system;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Searches Linux's `/proc/net/tcp` and `tcp6` line by line, for kernels and sandboxes without
/// [SocketDiagnostics].
final class TcpTable {
    private static final Path TABLES = Path.of("/proc/self/net");
    private static final int INODE_COLUMN = 9;

    private TcpTable() {}

    /// The inode of the only socket that is connected from one port to another.
    static Optional<Long> inode(int from, int to) {
        return inode(TABLES, from, to);
    }

    static Optional<Long> inode(Path directory, int from, int to) {
        Pattern connected = Pattern.compile(":%04X \\w+:%04X 01 ".formatted(from, to));
        List<Long> sockets = new ArrayList<>();
        for (String table : List.of("tcp", "tcp6")) {
            try (Stream<String> lines = Files.lines(directory.resolve(table))) {
                lines.filter(connected.asPredicate())
                        .map(line -> Long.parseLong(line.strip().split(" +", -1)[INODE_COLUMN]))
                        .distinct() // Linux repeats rows of a table that grows while it is read
                        .limit(2)
                        .forEach(sockets::add);
            } catch (IOException | UncheckedIOException _) {
                // a kernel without IPv6 has no tcp6
            }
        }
        return sockets.size() == 1 ? Optional.of(sockets.getFirst()) : Optional.empty();
    }
}
