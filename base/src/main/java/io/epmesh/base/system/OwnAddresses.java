package io.epmesh.base.system;

import io.epmesh.base.network.Addresses;
import java.io.IOException;
import java.net.BindException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The addresses of this host.
public final class OwnAddresses {
    /// A documentation address (RFC 5737), so only the default route leads to it.
    static final InetAddress DEFAULT_ROUTE_TARGET = InetAddress.ofLiteral("192.0.2.1");

    /// Limits the number of addresses returned. A peer publishes its addresses as aliases of its
    /// host name, and they must all fit into one size-limited gossip value.
    private static final int MAX_ADDRESSES = 64;

    private static final int DISCARD_PORT = 9;

    private OwnAddresses() {}

    public static boolean contains(InetAddress address) {
        return address.isLoopbackAddress() || interfaceOf(address).isPresent();
    }

    /// Whether an address literal belongs to this host. Host names are not resolved.
    public static boolean containsLiteral(String address) {
        return Addresses.parse(address).filter(OwnAddresses::contains).isPresent();
    }

    /// The loopback address: `127.0.0.1`, or `::1` on a host without IPv4.
    public static InetAddress loopback() {
        return interfaceOf(Addresses.LOOPBACK_V4).isEmpty()
                        && interfaceOf(Addresses.LOOPBACK_V6).isPresent()
                ? Addresses.LOOPBACK_V6
                : Addresses.LOOPBACK_V4;
    }

    /// The interface that has an address; empty if the address is not this host's or the system
    /// does not say.
    static Optional<String> interfaceOf(InetAddress address) {
        if (!canBind(address)) {
            return Optional.empty();
        }
        try {
            return Optional.ofNullable(NetworkInterface.getByInetAddress(address))
                    .map(NetworkInterface::getName);
        } catch (SocketException e) {
            return Optional.empty();
        }
    }

    /// A cheap way to rule out an address without listing all interfaces. Success proves nothing,
    /// since a host may allow binding to any address.
    private static boolean canBind(InetAddress address) {
        try (DatagramChannel channel = DatagramChannel.open()) {
            channel.bind(new InetSocketAddress(address, 0));
            return true;
        } catch (BindException | UnsupportedAddressTypeException notOurs) {
            return false;
        } catch (IOException unclear) {
            return true;
        }
    }

    /// {@return whether this host has a route to an address}
    public static boolean hasRouteTo(InetAddress address) {
        return sourceTo(address).isPresent();
    }

    /// The address from which this host connects to another one; empty if there is no route.
    /// Nothing is sent: connecting a datagram socket only selects the address.
    public static Optional<InetAddress> sourceTo(InetAddress remote) {
        try (DatagramChannel channel = DatagramChannel.open()) {
            channel.connect(new InetSocketAddress(remote, DISCARD_PORT));
            return Optional.of(((InetSocketAddress) channel.getLocalAddress()).getAddress())
                    .filter(address -> !address.isAnyLocalAddress());
        } catch (IOException | UnsupportedAddressTypeException noRoute) {
            return Optional.empty();
        }
    }

    /// This host's addresses without loopback and link-local ones: first that of the default route,
    /// then IPv4 before IPv6, each in the order of the interfaces. At most 64.
    public static List<InetAddress> nonLoopback() {
        List<InetAddress> addresses = new ArrayList<>();
        sourceTo(DEFAULT_ROUTE_TARGET)
                .filter(a -> !a.isLoopbackAddress())
                .ifPresent(addresses::add);
        try {
            // Plain lambdas, since Comparator.comparing would generate classes at each start.
            NetworkInterface.networkInterfaces()
                    .sorted((a, b) -> Integer.compare(a.getIndex(), b.getIndex()))
                    .flatMap(OwnAddresses::hostAddresses)
                    .sorted((a, b) -> Integer.compare(rank(a), rank(b)))
                    .filter(a -> !addresses.contains(a))
                    .limit(MAX_ADDRESSES - addresses.size())
                    .forEach(addresses::add);
        } catch (SocketException e) {
            // the system lists no interfaces
        }
        return List.copyOf(addresses);
    }

    /// The addresses of all interfaces that are up and whose name matches the predicate, except
    /// link-local addresses.
    public static List<InetAddress> ofInterfaces(Predicate<String> name) {
        List<InetAddress> addresses = new ArrayList<>();
        try {
            for (NetworkInterface each : NetworkInterface.networkInterfaces().toList()) {
                if (name.test(each.getName()) && each.isUp()) {
                    each.inetAddresses()
                            .filter(it -> !it.isLinkLocalAddress())
                            .map(OwnAddresses::withoutZone)
                            .forEach(addresses::add);
                }
            }
        } catch (SocketException e) {
            return List.of(); // there are no interfaces, or one has just been removed
        }
        return List.copyOf(addresses);
    }

    /// Removes the zone suffix, such as `%eth0`, that Java adds to each IPv6 address it lists. The
    /// zone means nothing to other hosts.
    private static InetAddress withoutZone(InetAddress address) {
        return InetAddress.ofLiteral(Addresses.unscoped(address));
    }

    /// The addresses of an interface, except loopback and link-local addresses. If there are very
    /// many, they are assumed to be the virtual addresses of a load balancer such as IPVS. Only the
    /// oldest address, which Java lists last, can then be the host's own, so only that address is
    /// returned.
    private static Stream<InetAddress> hostAddresses(NetworkInterface network) {
        List<InetAddress> all =
                network.inetAddresses()
                        .filter(a -> !a.isLoopbackAddress() && !a.isLinkLocalAddress())
                        .toList();
        return all.size() > MAX_ADDRESSES ? Stream.of(all.getLast()) : all.stream();
    }

    private static int rank(InetAddress address) {
        return address instanceof Inet4Address ? 0 : 1;
    }
}
