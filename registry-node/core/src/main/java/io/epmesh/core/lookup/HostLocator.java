package io.epmesh.core.lookup;

import io.epmesh.base.network.Addresses;
import io.epmesh.core.local.PeerAddresses;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.table.NameTable;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Decides where a host is: for DNS, the hosts file and `static-port`. Pure.
public final class HostLocator {
    private HostLocator() {}

    /// Resolves a host name for DNS and the hosts file. A peer's own names take precedence, then
    /// mappings. The host parts of registered nodes come last, since any user can start a node with
    /// any host part. If several peers have the name, one that runs nodes with this host part is
    /// chosen.
    ///
    /// @param peers the peers that have the host name
    /// @param nodes the nodes that have it as their host part
    public static Optional<HostLocation> locate(
            List<PeerId> peers, HostNodes nodes, NameTable table) {
        List<HostNodes.Location> places =
                nodes.registered().stream()
                        .filter(it -> nodes.mayClaim(it.owner(), peers))
                        .toList();
        if (peers.isEmpty()
                && !places.isEmpty()
                && places.stream().allMatch(it -> isBehindRelay(it, table))) {
            return Optional.of(new HostLocation.Relayed(places.getFirst().host()));
        }
        List<PeerId> owners = places.stream().map(HostNodes.Location::owner).toList();
        Optional<PeerDescription> peer =
                preferredPeer(
                        peers.stream().filter(id -> owners.isEmpty() || owners.contains(id)),
                        table);
        List<InetAddress> addresses =
                peer.map(it -> addresses(it, places))
                        .orElseGet(() -> places.stream().map(HostNodes.Location::address))
                        .flatMap(it -> Addresses.parseRemote(it).stream())
                        .distinct()
                        .toList();
        if (!addresses.isEmpty()) {
            return Optional.of(new HostLocation.Direct(addresses));
        }
        return nodes.mapped().isEmpty()
                ? Optional.empty()
                : Optional.of(new HostLocation.Mapped(nodes.mapped()));
    }

    private static boolean isBehindRelay(HostNodes.Location place, NameTable table) {
        return table.description(place.owner())
                .filter(owner -> PeerAddresses.isBehindRelay(place.address(), owner))
                .isPresent();
    }

    /// The peer's advertised addresses, preceded by any other address of its host to which a node
    /// is bound. That address comes first because it reaches the unbound nodes too.
    private static Stream<String> addresses(PeerDescription peer, List<HostNodes.Location> places) {
        return Stream.concat(
                places.stream()
                        .map(HostNodes.Location::address)
                        .filter(it -> !peer.advertise().contains(it) && peer.hosts().contains(it)),
                peer.advertise().stream());
    }

    /// Chooses among peers with the same host name: a living one, then the one of least id.
    public static Optional<PeerDescription> preferredPeer(Stream<PeerId> peers, NameTable table) {
        return peers.min(
                        Comparator.comparing((PeerId id) -> !table.isLiving(id))
                                .thenComparing(id -> id))
                .flatMap(table::description);
    }

    /// The main address of the living peer that has a host name.
    public static Optional<String> peerAddress(String host, NameTable table) {
        return table.peerOfHost(host).map(peer -> peer.advertise().getFirst());
    }

    /// The addresses at which clients reach a node: all that its peer advertises, unless the node
    /// is bound to another address. If the node's host part is an address, only that is returned,
    /// because clients build `NAME@ADDRESS` from the result.
    public static List<String> addressesOf(NodeEntry node, NameTable table) {
        if (Addresses.parseRemote(node.node().host()).isPresent()) {
            return List.of(node.node().host());
        }
        return node.peer()
                .map(PeerId::parse)
                .flatMap(table::description)
                .map(PeerDescription::advertise)
                .filter(all -> all.contains(node.address()))
                .orElse(List.of(node.address()));
    }
}
