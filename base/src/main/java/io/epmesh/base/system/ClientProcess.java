package io.epmesh.base.system;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Finds out which local server process has opened a connection. Linux only.
///
/// The exact answer is the process that holds both the connection and a listening socket. But only
/// root may see other users' descriptors, and a broker may have hundreds of thousands. So a quick
/// scan of each process comes first. If it misses, the connection is attributed to the only server
/// with the same user and control group. Failing that, all descriptors are scanned.
public final class ClientProcess {
    /// How many descriptors of each process the quick scan reads.
    private static final int QUICK_SCAN_DESCRIPTORS = 1_024;

    private ClientProcess() {}

    /// The ports on which a client's process listens.
    ///
    /// @param client the client's end of the connection
    /// @param server the other end
    /// @param ports the candidates
    /// @return empty also if the client is on another host or cannot be identified
    public static Set<Integer> listeningPorts(
            InetSocketAddress client, InetSocketAddress server, Set<Integer> ports) {
        if (!OwnAddresses.contains(client.getAddress())) {
            return Set.of();
        }
        return ListeningSockets.read(ports)
                .flatMap(servers -> portsOfClient(servers, client, server))
                .orElse(Set.of());
    }

    /// Whether connections to an address of this host reach the process of a client.
    ///
    /// @param client the client's end of its connection
    /// @param server the other end
    /// @return false also if the client is on another host or cannot be identified
    public static boolean listensAt(
            InetSocketAddress client, InetSocketAddress server, InetSocketAddress address) {
        return OwnAddresses.contains(client.getAddress())
                && ListeningSockets.read(Set.of(address.getPort()))
                        .flatMap(all -> portsOfClient(all.accepting(address), client, server))
                        .filter(ports -> !ports.isEmpty())
                        .isPresent();
    }

    private static Optional<Set<Integer>> portsOfClient(
            ListeningSockets servers, InetSocketAddress client, InetSocketAddress server) {
        Optional<SocketDiagnostics.Entry> socket = SocketDiagnostics.connected(client, server);
        if (socket.isEmpty()) {
            return TcpTable.inode(client.getPort(), server.getPort())
                    .flatMap(inode -> byProcess(servers, inode, SocketHolders.ALL));
        }
        long inode = socket.get().inode();
        return byProcess(servers, inode, QUICK_SCAN_DESCRIPTORS)
                .or(() -> byCreator(servers, socket.get()))
                .or(() -> byProcess(servers, inode, SocketHolders.ALL));
    }

    private static Optional<Set<Integer>> byProcess(
            ListeningSockets servers, long inode, int descriptors) {
        List<SocketHolders.Holder> holders = SocketHolders.of(Set.of(inode), descriptors);
        if (holders.size() != 1) {
            return Optional.empty();
        }
        Set<Long> held = SocketHolders.held(holders.getFirst(), servers.inodes(), descriptors);
        Set<Long> all =
                held.isEmpty() && descriptors == QUICK_SCAN_DESCRIPTORS
                        ? SocketHolders.held(
                                holders.getFirst(), servers.inodes(), SocketHolders.ALL)
                        : held;
        return Optional.of(servers.ports((_, listener) -> all.contains(listener.inode())));
    }

    private static Optional<Set<Integer>> byCreator(
            ListeningSockets servers, SocketDiagnostics.Entry client) {
        Set<Integer> ports =
                servers.ports((port, listener) ->
                        SocketDiagnostics.listening(
                                        new InetSocketAddress(listener.dialAddress(), port))
                                .filter(client::hasSameCreator)
                                .isPresent());
        return ports.size() == 1 ? Optional.of(ports) : Optional.empty();
    }
}
