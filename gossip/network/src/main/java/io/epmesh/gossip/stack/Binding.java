package io.epmesh.gossip.stack;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.AddressPreference;
import io.epmesh.gossip.discovery.JoinProblem;
import io.epmesh.gossip.discovery.NetworkSettings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.jgroups.protocols.TP;
import org.jgroups.protocols.TUNNEL;
import org.jgroups.stack.IpAddress;

/// Where a running transport listens. This can differ from the peer's settings, since the stack
/// file, an `<include>` or a system property may have chosen the address.
///
/// @param advertised the address that other peers dial
/// @param joinPort the default port for `join` targets that have no port
record Binding(InetSocketAddress bound, InetSocketAddress advertised, int joinPort) {
    /// Reads the addresses of a transport that has started.
    ///
    /// @param place the address and port from the peer's settings
    static Binding of(TP transport, NetworkSettings.Place place) {
        InetAddress address = withoutZone(transport.getBindAddr());
        if (transport instanceof TUNNEL
                || !(transport.localPhysicalAddress() instanceof IpAddress physical)) {
            // A tunnel has no listening port. An address is still needed, because other hosts use
            // it to reach this host's Erlang nodes and relay.
            var own =
                    new InetSocketAddress(
                            hostOnly(address).isPresent() ? place.address() : address,
                            place.port());
            return new Binding(own, place.listens(own), place.port());
        }
        int port = transport.getExternalPort() > 0 ? transport.getBindPort() : physical.getPort();
        return new Binding(
                new InetSocketAddress(address, port),
                new InetSocketAddress(withoutZone(physical.getIpAddress()), physical.getPort()),
                transport.getBindPort() == 0 ? place.port() : port);
    }

    /// A warning if other hosts cannot reach the transport's address.
    ///
    /// @param isAddressConfigured whether the address in `place` follows from the settings
    ///   `gossip-address` or `join`, rather than being guessed
    static Optional<JoinProblem> warning(
            TP transport, NetworkSettings.Place place, boolean isAddressConfigured) {
        InetAddress address = transport.getBindAddr();
        boolean isPlace = address.equals(place.address());
        if (transport.getExternalAddr() != null && !address.isLoopbackAddress()) {
            return Optional.empty(); // other hosts connect through a forwarded port
        }
        if (isPlace && (isAddressConfigured || address.isLoopbackAddress())) {
            return Optional.empty();
        }
        String advice =
                hostOnly(place.address()).isPresent()
                        ? "remove any bind_addr from the stack, and set gossip-address"
                                + " to an address that they reach"
                        : "remove bind_addr from the stack,"
                                + " or set bind_addr=\"%s\" on the transport or its <include>"
                                        .formatted(Addresses.text(withoutZone(place.address())));
        return hostOnly(address)
                .map(kind ->
                        new JoinProblem(
                                StackException.SETTING,
                                "%s has bound %s (%s), which other hosts cannot reach"
                                        .formatted(
                                                transport.getName(),
                                                Addresses.text(withoutZone(address)),
                                                kind),
                                advice));
    }

    /// The kind of address (loopback, link-local or a local bridge) if other hosts cannot reach it;
    /// otherwise empty.
    private static Optional<String> hostOnly(InetAddress address) {
        if (address.isLoopbackAddress()) {
            return Optional.of("loopback");
        }
        return address.isLinkLocalAddress()
                ? Optional.of("link-local")
                : AddressPreference.guestInterface(address).map(it -> "the bridge " + it);
    }

    private static InetAddress withoutZone(InetAddress address) {
        return address.isLinkLocalAddress()
                ? address
                : Addresses.parseRemote(address.getHostAddress()).orElseThrow();
    }
}
