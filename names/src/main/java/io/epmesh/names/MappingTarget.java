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
/// A name means a host: that of the peer with the name, or this one if it resolves to loopback. The
/// mapping follows that host. An address, and any other name for one, means the address. It is
/// replaced only if the peer that advertised it has lost it, and never if the node is named by it.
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
        String name = request.hostName();
        // Any host may have `localhost` and its addresses among its names.
        Optional<Host> named =
                Hosts.isLoopback(name) || Hosts.isLiteral(name)
                        ? Optional.empty()
                        : hosts.named(name);
        Function<String, MappingTarget> ofFound =
                found ->
                        named.flatMap(host -> ofNamed(host, found, request))
                                .orElseGet(
                                        () -> ofAddress(found, request, named.isPresent(), hosts));
        return request.target()
                .or(() ->
                        request.address()
                                .or(() -> named.map(host -> addressOf(host, name, briefly)))
                                .or(() -> ownLoopback(request, briefly))
                                .or(() -> resolve(name, resolver))
                                .map(ofFound))
                .map(it -> it.asGiven(request.node(), name).among(hosts));
    }

    /// Holds on to an address that the user gave. Version 0.5.0 did not, so this also applies to
    /// what is read from a journal, a backup or another peer.
    ///
    /// @param host name or address, as given
    MappingTarget asGiven(FullName node, String host) {
        if (follows.isEmpty()) {
            return this;
        }
        Optional<InetAddress> inName = Addresses.parseRemote(node.host());
        if (inName.isPresent() && inName.equals(Addresses.parseRemote(address))) {
            return new MappingTarget(address, Optional.empty());
        }
        return Hosts.isLiteral(host) ? keeping() : this;
    }

    private MappingTarget keeping() {
        return new MappingTarget(address, follows.map(it -> it.keeping(address)));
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
                        follows.flatMap(FollowedHost::kept)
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

    /// The mesh knows a living peer's addresses better than the resolver, which only chooses among
    /// them. A dead peer's host may have any address.
    private static String addressOf(
            Host host, String name, Function<String, Optional<String>> briefly) {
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
            return Optional.of(following(host, address, Optional.empty()).keeping());
        }
        boolean nameCounts =
                Hosts.isLoopbackAddress(address)
                        ? request.host().isPresent() || request.address().isEmpty()
                        : host.isLiving() && request.host().isPresent() && !host.has(address);
        return nameCounts || host.advertise().contains(address)
                ? Optional.of(following(host, host.successorOf(address), Optional.empty()))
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
                    .map(here -> following(here, here.successorOf(address), Optional.of(address)))
                    .orElse(fixed);
        }
        Optional<Host> host = hosts.advertising(address);
        if (host.isPresent()) {
            return following(host.get(), address, Optional.empty()).keeping();
        }
        return isPeersName || Hosts.isLiteral(name) || Hosts.isLoopback(name)
                ? fixed
                : new MappingTarget(
                        address,
                        Optional.of(new FollowedHost(name, Optional.empty(), Optional.empty())));
    }

    private static MappingTarget following(Host host, String address, Optional<String> loopback) {
        return new MappingTarget(
                address,
                Optional.of(
                        new FollowedHost(
                                host.names().getFirst(), Optional.of(host.peer()), loopback)));
    }

    private static Optional<String> resolve(
            String host, Function<String, Optional<String>> resolver) {
        return MappingRequest.isShortAddress(host) ? Optional.empty() : resolver.apply(host);
    }
}
