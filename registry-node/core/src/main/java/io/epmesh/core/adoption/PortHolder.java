package io.epmesh.core.adoption;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.SocketUnits;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.base.system.ListeningSockets;
import io.epmesh.base.system.ListeningSockets.Listener;
import io.epmesh.base.system.SocketHolders;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.epmd.EpmdServer;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Detects whether systemd or another peer holds the EPMD port. A starting peer cannot take the
/// port over from either. The check blocks.
public final class PortHolder {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private PortHolder() {}

    /// {@return why this peer cannot get its port, and what to do}
    public static Optional<String> obstacle(Configuration.Epmd epmd, Deadlines deadlines)
            throws InterruptedException {
        int port = epmd.port();
        if (port == 0 || EpmdServer.inheritsSockets()) {
            return Optional.empty();
        }
        Optional<Listener> taken =
                ListeningSockets.read(Set.of(port)).stream()
                        .flatMap(it -> it.at(port).stream())
                        .filter(it -> conflicts(it.address(), epmd.addresses()))
                        .findFirst();
        if (taken.isEmpty()) {
            return Optional.empty();
        }
        Optional<SocketUnits> units = SocketUnits.at(port);
        if (units.isPresent()) {
            return Optional.of(
                    "epmd-port: %d is in use: %s".formatted(port, units.get().explanation()));
        }
        if (isPeer(taken.get(), port, deadlines)) {
            return Optional.of(
                    ("epmd-port: %1$d is in use by another epmesh peer, which 'epmesh status"
                                    + " --epmd-port %1$d' shows. Stop it first, or give this peer"
                                    + " its own epmd-port, port-base and data-dir")
                            .formatted(port));
        }
        return Optional.empty();
    }

    /// Whether a listener on `bound` prevents this peer from binding `wanted`, where an empty list
    /// means all addresses. Peers may share a port number if each has its own addresses.
    private static boolean conflicts(InetAddress bound, List<InetAddress> wanted) {
        return wanted.isEmpty() || bound.isAnyLocalAddress() || wanted.contains(bound);
    }

    private static boolean isPeer(Listener listener, int port, Deadlines deadlines) {
        Set<Long> socket = Set.of(listener.inode());
        // Only another JVM can be a peer. Do not connect to any other program, which might never
        // answer.
        if (SocketHolders.isHeldByThisProcess(socket)
                || SocketHolders.of(socket).stream().anyMatch(it -> !it.program().equals("java"))) {
            return false;
        }
        return answersAsPeer(listener.dialAddress(), port, deadlines.of("session", TIMEOUT));
    }

    /// Whether the program on a port is an epmesh peer. A peer accepts a mesh session, while
    /// Erlang's epmd disconnects.
    static boolean answersAsPeer(InetAddress address, int port, Duration timeout) {
        try (MeshClient _ = MeshClient.connect(address.getHostAddress(), port, timeout)) {
            return true;
        } catch (MeshClientException notAPeer) {
            return false;
        }
    }
}
