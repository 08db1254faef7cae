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

/// Where a running transport listens. The file, an `<include>` or a system property may have chosen
/// that, so the peer's settings do not tell.
///
/// @param advertised what other peers dial
/// @param joinPort the port of the items of `join` that name none
record Binding(InetSocketAddress bound, InetSocketAddress advertised, int joinPort) {
    /// @param place what the peer's settings say
    static Binding of(TP transport, NetworkSettings.Place place) {
        InetAddress address = withoutZone(transport.getBindAddr());
        if (transport instanceof TUNNEL
                || !(transport.localPhysicalAddress() instanceof IpAddress physical)) {
            // It listens nowhere, but other hosts look for the nodes and the relay at this address.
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
    /// @param isPlaceMeant whether the place follows from `gossip-address` or `join`, and is no
    ///   guess
    static Optional<JoinProblem> warning(
            TP transport, NetworkSettings.Place place, boolean isPlaceMeant) {
        InetAddress address = transport.getBindAddr();
        boolean isPlace = address.equals(place.address());
        if (transport.getExternalAddr() != null && !address.isLoopbackAddress()) {
            return Optional.empty(); // a port is forwarded to it
        }
        if (isPlace && (isPlaceMeant || address.isLoopbackAddress())) {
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

    /// Says why an address is of no use to other hosts; empty if it may be.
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
