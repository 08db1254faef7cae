package io.epmesh.names;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.base.network.Addresses;
import io.epmesh.names.PeerHosts.Host;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Function;

/// The destination of a mapping, in a form that is valid on every host. Every method of adding a
/// mapping resolves its destination with this class.
///
/// If the user gives the host name of a peer, the mapping *follows* that host: it tracks the host's
/// current address. A name that resolves to loopback makes the mapping follow the local host. If
/// the user gives an IP address or any other name, the mapping keeps that address. The address is
/// then replaced only if the peer that advertised it no longer has it, and never if it is the host
/// part of the node's name.
///
/// ```
/// | address | follows 8 | followed host, if so |
/// ```
///
/// @param address the address that other hosts currently use. Older peers cannot follow hosts, and
///   always use this value
public record MappingTarget(String address, Optional<FollowedHost> follows) {
    /// Finds the target of a request.
    ///
    /// @param resolver the system resolver, which returns an address literal for a host and may
    ///   block
    /// @param quickResolver the same resolver with a short timeout, used for names that have a
    ///   fallback address
    /// @return empty if the host is not known
    public static Optional<MappingTarget> of(
            MappingRequest request,
            PeerHosts hosts,
            Function<String, Optional<String>> resolver,
            Function<String, Optional<String>> quickResolver) {
        String name = request.hostName();
        // Do not look for a peer by a loopback name or an IP address: any peer may list those among
        // its host names.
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
                                .or(() -> named.map(host -> addressOf(host, name, quickResolver)))
                                .or(() -> ownLoopback(request, quickResolver))
                                .or(() -> resolve(name, resolver))
                                .map(ofFound))
                .map(it -> it.pinGivenAddress(request.node(), name).among(hosts));
    }

    /// Pins the address if the user specified it as a literal, either in the node's name or as
    /// `host`. Version 0.5.0 did not pin such addresses, so this is also applied to targets read
    /// from a journal, a backup or another peer.
    ///
    /// @param host the name or address that the user specified
    MappingTarget pinGivenAddress(FullName node, String host) {
        if (follows.isEmpty()) {
            return this;
        }
        Optional<InetAddress> inName = Addresses.parseRemote(node.host());
        if (inName.isPresent() && inName.equals(Addresses.parseRemote(address))) {
            return new MappingTarget(address, Optional.empty());
        }
        return Hosts.isLiteral(host) ? pinning() : this;
    }

    private MappingTarget pinning() {
        return new MappingTarget(address, follows.map(it -> it.pinning(address)));
    }

    /// {@return the address that the local host should currently use for this target}
    public String addressHere(PeerHosts hosts) {
        return follows.filter(it -> it.loopback().isPresent())
                .filter(it ->
                        hosts.here().isPresent()
                                && hosts.here().equals(hosts.followed(it, address)))
                .flatMap(FollowedHost::loopback)
                .orElseGet(() -> among(hosts).address());
    }

    /// Returns this target with the current address of the followed host. The address is unchanged
    /// if the target follows no host, or no peer is known on that host.
    MappingTarget among(PeerHosts hosts) {
        return follows.flatMap(it -> hosts.followed(it, address))
                .map(host ->
                        follows.flatMap(FollowedHost::pinned)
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

    /// Chooses the address for a peer's host name. For a live peer, the resolver's answer is used
    /// only if it is one of the secondary addresses that the peer has published. For a dead peer
    /// any answer is used, because the host may have moved. The fallback is the advertised address.
    private static String addressOf(
            Host host, String name, Function<String, Optional<String>> quickResolver) {
        Optional<String> resolved =
                host.isLiving() && !host.hasAnySecondaryAddress()
                        ? Optional.empty()
                        : resolve(name, quickResolver);
        return resolved.filter(it -> !host.isLiving() || host.hasSecondaryAddress(it))
                .orElse(host.advertise().getFirst());
    }

    /// The address of a node such as `x@localhost`, if no other host is given.
    private static Optional<String> ownLoopback(
            MappingRequest request, Function<String, Optional<String>> quickResolver) {
        String name = request.hostName();
        return request.host().isEmpty() && Hosts.isLocalhost(name)
                ? quickResolver
                        .apply(name)
                        .filter(Hosts::isLoopbackAddress)
                        .or(() -> Optional.of("127.0.0.1"))
                : Optional.empty();
    }

    /// Builds a target that follows the peer whose host name the request uses. Returns empty if the
    /// address should determine the target instead. Requests from older backups and clients carry
    /// both a name and an address, and the address may be out of date.
    private static Optional<MappingTarget> ofNamed(
            Host host, String address, MappingRequest request) {
        if (request.address().isEmpty() && host.hasSecondaryAddress(address)) {
            return Optional.of(following(host, address, Optional.empty()).pinning());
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
            // A loopback address identifies this host only if the name was resolved here. An
            // address supplied in the request may have been resolved on any host.
            boolean meansThisHost = !Hosts.isLiteral(name) && request.address().isEmpty();
            return hosts.here()
                    .filter(_ -> meansThisHost && !request.node().hasLoopbackHost())
                    .map(here -> following(here, here.successorOf(address), Optional.of(address)))
                    .orElse(fixed);
        }
        Optional<Host> host = hosts.advertising(address);
        if (host.isPresent()) {
            return following(host.get(), address, Optional.empty()).pinning();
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
