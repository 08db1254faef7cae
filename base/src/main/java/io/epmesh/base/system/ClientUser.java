package io.epmesh.base.system;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The user that has opened a TCP connection to this process from this host. Only Linux reveals it.
public enum ClientUser {
    /// Root, or the user that runs this process.
    ROOT_OR_OWN,
    OTHER,
    UNKNOWN;

    private static final boolean IS_LINUX = System.getProperty("os.name").equals("Linux");
    private static final int ROOT = 0;

    /// The id that Linux reports for each user that has none in the asker's user namespace.
    private static final int OVERFLOW = 65_534;

    /// Looks up the user of an accepted connection whose client has not closed its socket.
    ///
    /// The kernel identifies a connection by its addresses. After a reset, another program can
    /// connect from the same port, so the caller must also make sure that its own connection has
    /// not been replaced.
    ///
    /// @param client the client's end
    /// @param server this process's end
    public static ClientUser of(SocketAddress client, SocketAddress server) {
        if (!IS_LINUX
                || !(client instanceof InetSocketAddress from)
                || !(server instanceof InetSocketAddress to)) {
            return UNKNOWN;
        }
        // Reading the tables is slow, so it is only for kernels that do not answer queries.
        boolean answersQueries = SocketDiagnostics.listening(to).isPresent();
        Optional<SocketDiagnostics.Entry> socket = connected(from, to, answersQueries);
        boolean isAccepted = connected(to, from, answersQueries).isPresent();
        return socket.isPresent() && isAccepted ? of(socket.get().user()) : UNKNOWN;
    }

    /// Whether [#of] can recognize this process's own user on this system.
    public static boolean isSupported() {
        return IS_LINUX && (TcpTable.exists() || answersQueries()) && Self.IS_DISTINCT;
    }

    /// Ignores a socket that no process holds, which has no inode and is reported as root's.
    private static Optional<SocketDiagnostics.Entry> connected(
            InetSocketAddress local, InetSocketAddress remote, boolean answersQueries) {
        Optional<SocketDiagnostics.Entry> socket =
                answersQueries
                        ? SocketDiagnostics.atLeastHalfOpen(local, remote)
                        : TcpTable.connected(local, remote);
        return socket.filter(it -> it.inode() != 0);
    }

    private static ClientUser of(int user) {
        if (user == ROOT) {
            return ROOT_OR_OWN;
        }
        if (user != Self.USER) {
            return OTHER;
        }
        return Self.IS_DISTINCT ? ROOT_OR_OWN : UNKNOWN;
    }

    private static boolean answersQueries() {
        try (ServerSocket probe = new ServerSocket(0, 1, OwnAddresses.loopback())) {
            return SocketDiagnostics.listening((InetSocketAddress) probe.getLocalSocketAddress())
                    .isPresent();
        } catch (IOException noLoopback) {
            return false;
        }
    }

    /// The user of this process.
    private static final class Self {
        static final int USER = effectiveUser();

        /// False if other users may be reported with the same id.
        static final boolean IS_DISTINCT = USER != OVERFLOW || mapsAllUsers();

        /// Prefers the file, because the first native call in a process would slow the start.
        private static int effectiveUser() {
            try {
                Matcher ids =
                        Pattern.compile("\nUid:\\s+\\d+\\s+(\\d+)")
                                .matcher(
                                        Files.readString(Path.of("/proc/self/status"), ISO_8859_1));
                return ids.find() ? Integer.parseUnsignedInt(ids.group(1)) : geteuid();
            } catch (IOException noProc) {
                return geteuid();
            }
        }

        private static int geteuid() {
            try {
                return (int)
                        Libc.function("geteuid", FunctionDescriptor.of(JAVA_INT)).invokeExact();
            } catch (Throwable bug) {
                throw new AssertionError("system calls do not throw", bug);
            }
        }

        private static boolean mapsAllUsers() {
            try {
                return Files.readString(Path.of("/proc/self/uid_map"))
                        .matches("\\s*0\\s+0\\s+4294967295\\s*");
            } catch (IOException noProc) {
                return false;
            }
        }
    }
}
