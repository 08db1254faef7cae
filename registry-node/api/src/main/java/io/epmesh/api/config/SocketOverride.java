package io.epmesh.api.config;

import io.epmesh.base.network.Addresses;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Finds the settings that have no effect because systemd opens the peer's EPMD port.
public final class SocketOverride {
    private SocketOverride() {}

    /// Compares the settings with the sockets.
    ///
    /// @param sockets where the socket unit listens; empty if the peer opens the port itself
    public static List<Obstacle> of(Configuration peer, List<InetSocketAddress> sockets) {
        List<Obstacle> found = new ArrayList<>();
        int port = peer.epmd().port();
        if (port != 0 && sockets.stream().noneMatch(it -> it.getPort() == port)) {
            add(found, peer, ConfigurationKey.EPMD_PORT, sockets);
        }
        List<InetAddress> addresses = peer.epmd().addresses();
        List<InetAddress> open = sockets.stream().map(InetSocketAddress::getAddress).toList();
        boolean lacksOne =
                addresses.isEmpty() // which means all
                        ? open.stream().noneMatch(InetAddress::isAnyLocalAddress)
                        : addresses.stream().anyMatch(it -> !isServed(it, open));
        if (lacksOne) {
            add(found, peer, ConfigurationKey.EPMD_ADDRESS, sockets);
        }
        return found;
    }

    /// The wildcard address of IPv6 accepts IPv4 too, but not the other way round.
    private static boolean isServed(InetAddress address, List<InetAddress> open) {
        return address.isLoopbackAddress()
                || open.contains(address)
                || open.stream()
                        .anyMatch(it ->
                                it.isAnyLocalAddress()
                                        && (it instanceof Inet6Address
                                                || !(address instanceof Inet6Address)));
    }

    private static void add(
            List<Obstacle> found,
            Configuration peer,
            ConfigurationKey key,
            List<InetSocketAddress> sockets) {
        if (sockets.isEmpty() || peer.isDefault(key)) {
            return;
        }
        String places = sockets.stream().map(Addresses::text).collect(Collectors.joining(", "));
        found.add(
                new Obstacle(
                        key,
                        ("%s has no effect, because epmesh.socket listens on %s. Set ListenStream"
                                        + " with 'systemctl edit epmesh.socket', after an empty"
                                        + " ListenStream=, and restart that unit")
                                .formatted(peer.value(key), places)));
    }
}
