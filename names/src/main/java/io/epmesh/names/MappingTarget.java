package io.epmesh.names;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.base.network.Addresses;
import io.epmesh.names.PeerHosts.Host;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Function;

/// Where a mapping leads, in terms that mean the same on every host. All ways of adding one decide
/// that here.
///
/// | the host is given as | the mapping |
/// |---|---|
/// | a name of a peer's host | follows that host |
/// | such a name that resolves to a second address of it | keeps that while the host has it |
/// | an address that a peer advertises, or a name for it | follows that host |
/// | a name that resolves to loopback | follows this host |
/// | the same, for a node such as `x@localhost` | keeps the loopback address |
/// | another name | keeps its address until a peer has that name |
/// | another address, also on loopback | keeps it |
///
/// Other addresses of a peer's host are kept, since they may be on another network, or float
/// between hosts.
///
/// ```
/// | address | follows 8 | followed host, if so |
/// ```
///
/// @param address as other hosts get it now. Older peers, which do not follow, always use it
public record MappingTarget(String address, Optional<FollowedHost> follows) {
    /// Finds the target of a request.
    ///
    /// @param resolver the system's: gives an address literal for a host, and may block
    /// @param briefly the same, but soon gives up. It is for names that lead somewhere without it
    /// @return empty if the host is not known
    public static Optional<MappingTarget> of(
            MappingRequest request,
            PeerHosts hosts,
            Function<String, Optional<String>> resolver,
            Function<String, Optional<String>> briefly) {
        if (request.target().isPresent()) {
            return request.target().map(it -> it.among(hosts));
        }
        String name = request.hostName();
        Optional<Host> named = named(request, hosts);
        return request.address()
                .or(() -> named.map(host -> addressOf(host, name, briefly)))
                .or(() -> ownLoopback(request, briefly))
                .or(() -> resolve(name, resolver))
                .map(found ->
                        named.flatMap(host -> ofNamed(host, found, request))
                                .orElseGet(
                                        () -> ofAddress(found, request, named.isPresent(), hosts)));
    }

    /// {@return where it leads now from this host}
    public String addressHere(PeerHosts hosts) {
        return follows.filter(it -> it.loopback().isPresent())
                .filter(it ->
                        hosts.here().isPresent()
                                && hosts.here().equals(hosts.followed(it, address)))
                .flatMap(FollowedHost::loopback)
                .orElseGet(() -> among(hosts).address());
    }

    /// The same target with its host's current address. The address stays if no peer is there.
    MappingTarget among(PeerHosts hosts) {
        return follows.flatMap(it -> hosts.followed(it, address))
                .map(host ->
                        follows.flatMap(FollowedHost::second)
                                .filter(host::has)
                                .orElseGet(() -> host.successorOf(address)))
                .map(now -> new MappingTarget(now, follows))
                .orElse(this);
    }

    public void write(FieldWriter out) {
        out.string(address).optional(follows, (fields, host) -> host.write(fields));
    }

    /// {@return the target that was written with [#write]}
    public static MappingTarget read(FieldReader in) {
        return new MappingTarget(in.string("target"), in.optional("follows", FollowedHost::read));
    }

    /// The host of a peer that the request names. Any host may have `localhost` among its names.
    private static Optional<Host> named(MappingRequest request, PeerHosts hosts) {
        String name = request.hostName();
        return Hosts.isLoopback(name) || (request.host().isPresent() && Hosts.isLiteral(name))
                ? Optional.empty()
                : hosts.named(name);
    }

    /// The mesh knows a living peer's addresses better than the resolver, which only chooses among
    /// them. A dead peer's host may have any address.
    private static String addressOf(
            Host host, String name, Function<String, Optional<String>> briefly) {
        if (host.hasSecond(name)) {
            return Addresses.parse(name).map(InetAddress::getHostAddress).orElse(name);
        }
        Optional<String> resolved =
                host.isLiving() && !host.hasAnySecond() ? Optional.empty() : resolve(name, briefly);
        return resolved.filter(it -> !host.isLiving() || host.hasSecond(it))
                .orElse(host.advertise().getFirst());
    }

    /// The address of a node such as `x@localhost`, if no other host is given.
    private static Optional<String> ownLoopback(
            MappingRequest request, Function<String, Optional<String>> briefly) {
        String name = request.hostName();
        return request.host().isEmpty() && Hosts.isLocalhost(name)
                ? briefly.apply(name)
                        .filter(Hosts::isLoopbackAddress)
                        .or(() -> Optional.of("127.0.0.1"))
                : Optional.empty();
    }

    /// Empty if the address counts for more than the name. An older backup or command gives both,
    /// and the address may be out of date.
    private static Optional<MappingTarget> ofNamed(
            Host host, String address, MappingRequest request) {
        if (request.address().isEmpty() && host.hasSecond(address)) {
            return Optional.of(following(host, address, Optional.empty(), Optional.of(address)));
        }
        boolean nameCounts =
                Hosts.isLoopbackAddress(address)
                        ? request.host().isPresent() || request.address().isEmpty()
                        : host.isLiving() && request.host().isPresent() && !host.has(address);
        return nameCounts || host.advertise().contains(address)
                ? Optional.of(following(host, address, Optional.empty(), Optional.empty()))
                : Optional.empty();
    }

    private static MappingTarget ofAddress(
            String address, MappingRequest request, boolean isPeersName, PeerHosts hosts) {
        String name = request.hostName();
        MappingTarget fixed = new MappingTarget(address, Optional.empty());
        if (Hosts.isLoopbackAddress(address)) {
            // An address that comes with the name may have been resolved on any host.
            boolean meansThisHost = !Hosts.isLiteral(name) && request.address().isEmpty();
            return hosts.here()
                    .filter(_ -> meansThisHost && !request.node().hasLoopbackHost())
                    .map(here -> following(here, address, Optional.of(address), Optional.empty()))
                    .orElse(fixed);
        }
        Optional<Host> host = hosts.advertising(address);
        if (host.isPresent()) {
            return following(host.get(), address, Optional.empty(), Optional.empty());
        }
        return isPeersName || Hosts.isLiteral(name) || Hosts.isLoopback(name)
                ? fixed
                : new MappingTarget(
                        address,
                        Optional.of(new FollowedHost(name, Optional.empty(), Optional.empty())));
    }

    private static MappingTarget following(
            Host host, String address, Optional<String> loopback, Optional<String> second) {
        return new MappingTarget(
                second.orElseGet(() -> host.successorOf(address)),
                Optional.of(
                        new FollowedHost(
                                host.names().getFirst(),
                                Optional.of(host.peer()),
                                loopback,
                                second)));
    }

    private static Optional<String> resolve(
            String host, Function<String, Optional<String>> resolver) {
        return MappingRequest.isShortAddress(host) ? Optional.empty() : resolver.apply(host);
    }
}
