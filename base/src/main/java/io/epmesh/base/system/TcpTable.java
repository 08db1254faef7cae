package io.epmesh.base.system;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Searches Linux's `/proc/net/tcp` and `tcp6` line by line, for kernels and sandboxes without
/// [SocketDiagnostics].
final class TcpTable {
    private static final Path TABLES = Path.of("/proc/self/net");
    private static final int LOCAL_COLUMN = 1;
    private static final int REMOTE_COLUMN = 2;
    private static final int USER_COLUMN = 7;
    private static final int INODE_COLUMN = 9;

    private TcpTable() {}

    static boolean exists() {
        return Files.isReadable(TABLES.resolve("tcp"));
    }

    /// The inode of the only socket that is connected from one port to another.
    static Optional<Long> inode(int from, int to) {
        return inode(TABLES, from, to);
    }

    static Optional<Long> inode(Path directory, int from, int to) {
        return only(directory, from, to, _ -> true).map(SocketDiagnostics.Entry::inode);
    }

    /// The socket at one end of a connection, as in [SocketDiagnostics#connected].
    static Optional<SocketDiagnostics.Entry> connected(
            InetSocketAddress local, InetSocketAddress remote) {
        return connected(TABLES, local, remote);
    }

    static Optional<SocketDiagnostics.Entry> connected(
            Path directory, InetSocketAddress local, InetSocketAddress remote) {
        return only(
                directory,
                local.getPort(),
                remote.getPort(),
                row ->
                        address(row.get(LOCAL_COLUMN)).equals(local.getAddress())
                                && address(row.get(REMOTE_COLUMN)).equals(remote.getAddress()));
    }

    private static Optional<SocketDiagnostics.Entry> only(
            Path directory, int from, int to, Predicate<List<String>> wanted) {
        Pattern connected = Pattern.compile(":%04X \\w+:%04X 01 ".formatted(from, to));
        List<SocketDiagnostics.Entry> sockets = new ArrayList<>();
        for (String table : List.of("tcp", "tcp6")) {
            try (Stream<String> lines = Files.lines(directory.resolve(table))) {
                lines.filter(connected.asPredicate())
                        .map(line -> List.of(line.strip().split(" +", -1)))
                        .filter(wanted)
                        .map(TcpTable::entry)
                        .distinct() // Linux repeats rows of a table that grows while it is read
                        .limit(2)
                        .forEach(sockets::add);
            } catch (IOException | UncheckedIOException _) {
                // a kernel without IPv6 has no tcp6
            }
        }
        return sockets.size() == 1 ? Optional.of(sockets.getFirst()) : Optional.empty();
    }

    private static SocketDiagnostics.Entry entry(List<String> row) {
        return new SocketDiagnostics.Entry(
                Long.parseLong(row.get(INODE_COLUMN)),
                Integer.parseUnsignedInt(row.get(USER_COLUMN)),
                OptionalLong.empty());
    }

    private static InetAddress address(String column) {
        try {
            return ListeningSockets.address(column.substring(0, column.indexOf(':')));
        } catch (UnknownHostException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }
}
