package io.epmesh.names;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.base.network.Addresses;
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
/// @param address the address that other hosts currently use
public record MappingTarget(String address, Optional<FollowedHost> follows) {
    /// Finds the target of a request, by the [TargetRules].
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
        return new TargetRules(request, hosts, resolver, quickResolver)
                .decide()
                .map(it -> it.pinGivenAddress(request.node(), request.hostName()).among(hosts));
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

    MappingTarget pinning() {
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

    /// Whether this target follows a peer that is no longer in the mesh, and has no successor.
    public boolean hasLostItsPeer(PeerHosts hosts) {
        return follows.filter(it -> it.peer().isPresent() && hosts.followed(it, address).isEmpty())
                .isPresent();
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
}
