package io.epmesh.names;

import io.epmesh.names.PeerHosts.Host;
import java.util.Optional;
import java.util.function.Function;

/// Where a new mapping leads. All ways of adding one decide that here.
///
/// | the host is given as | the mapping |
/// |---|---|
/// | a name of a peer's host | follows that host |
/// | an address that a peer advertises, or a name for it | follows that host |
/// | a name that resolves to loopback | follows this host |
/// | another name | keeps its address until a peer has that name |
/// | another address, also on loopback | keeps it |
///
/// Other addresses of a peer's host are kept, since they may be on another network, or float
/// between hosts.
///
/// @param address as other hosts get it now. Older peers, which do not follow, always use it
public record MappingTarget(String address, Optional<FollowedHost> follows) {
    /// Finds the target of a request.
    ///
    /// @param resolver the system's: gives an address literal for a host, and may block
    /// @return empty if the host is not known
    public static Optional<MappingTarget> of(
            MappingRequest request, PeerHosts hosts, Function<String, Optional<String>> resolver) {
        String name = request.hostName();
        Optional<Host> named = named(request, hosts);
        // The mesh knows a living peer's address better than the resolver, but not a dead one's.
        Optional<String> address =
                request.address()
                        .or(() -> named.filter(Host::isLiving).map(it -> it.advertise().getFirst()))
                        .or(() -> resolve(name, resolver))
                        .or(() -> named.map(it -> it.advertise().getFirst()));
        return address.map(found ->
                named.flatMap(host -> ofNamed(host, found, request))
                        .orElseGet(() -> ofAddress(found, name, named.isPresent(), hosts)));
    }

    /// {@return where it leads from the host on which it is added}
    public String addressHere() {
        return follows.flatMap(FollowedHost::loopback).orElse(address);
    }

    /// The host of a peer that the request names. Any host may have `localhost` among its names.
    private static Optional<Host> named(MappingRequest request, PeerHosts hosts) {
        String name = request.hostName();
        if (Hosts.isLoopback(name)) {
            return request.host().isEmpty() ? hosts.here() : Optional.empty();
        }
        return request.host().isPresent() && Hosts.isLiteral(name)
                ? Optional.empty()
                : hosts.named(name);
    }

    /// Empty if the address counts for more than the name. A backup or an older command gives both,
    /// and the address may be out of date.
    private static Optional<MappingTarget> ofNamed(
            Host host, String address, MappingRequest request) {
        boolean nameCounts =
                Hosts.isLoopbackAddress(address)
                        ? request.host().isPresent() || request.address().isEmpty()
                        : host.isLiving() && request.host().isPresent() && !host.has(address);
        return nameCounts || host.advertise().contains(address)
                ? Optional.of(following(host, address, Optional.empty()))
                : Optional.empty();
    }

    private static MappingTarget ofAddress(
            String address, String name, boolean isPeersName, PeerHosts hosts) {
        MappingTarget fixed = new MappingTarget(address, Optional.empty());
        if (Hosts.isLoopbackAddress(address)) {
            return hosts.here()
                    .filter(_ -> !Hosts.isLiteral(name))
                    .map(here -> following(here, address, Optional.of(address)))
                    .orElse(fixed);
        }
        Optional<Host> host = hosts.advertising(address);
        if (host.isPresent()) {
            return following(host.get(), address, Optional.empty());
        }
        return isPeersName || Hosts.isLiteral(name) || Hosts.isLoopback(name)
                ? fixed
                : new MappingTarget(
                        address,
                        Optional.of(new FollowedHost(name, Optional.empty(), Optional.empty())));
    }

    private static MappingTarget following(Host host, String address, Optional<String> loopback) {
        return new MappingTarget(
                host.successorOf(address),
                Optional.of(
                        new FollowedHost(
                                host.names().getFirst(), Optional.of(host.peer()), loopback)));
    }

    private static Optional<String> resolve(
            String host, Function<String, Optional<String>> resolver) {
        return MappingRequest.isShortAddress(host) ? Optional.empty() : resolver.apply(host);
    }
}
