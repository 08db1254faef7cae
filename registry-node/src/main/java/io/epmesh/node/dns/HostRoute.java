package io.epmesh.node.dns;

import io.epmesh.gossip.PeerId;
import io.epmesh.node.dns.HostNodes.Place;
import io.epmesh.node.naming.NameTable;
import io.epmesh.node.naming.NodeEntry;
import io.epmesh.node.naming.PeerDescription;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Where a host name of the mesh leads, in the hosts file and in DNS alike. Immutable.
sealed interface HostRoute {
    /// A host with a peer, or with nodes that have registered with one.
    ///
    /// @param addresses at least one; Erlang dials the first
    record Direct(List<InetAddress> addresses) implements HostRoute {}

    /// A host with mappings only. Its address only helps if an epmd there knows its nodes.
    ///
    /// @param nodes at least one
    record Mapped(List<NodeEntry> nodes) implements HostRoute {}

    /// Of several hosts with one name, the one where its nodes run is chosen.
    ///
    /// @param peers those that have the name
    /// @param nodes those that have it as their host part
    static Optional<HostRoute> of(NameTable table, List<PeerId> peers, HostNodes nodes) {
        List<Place> places = nodes.registered();
        List<PeerId> owners = places.stream().map(Place::owner).toList();
        Optional<PeerDescription> peer =
                peers.stream()
                        .filter(id -> owners.isEmpty() || owners.contains(id))
                        .min(
                                Comparator.comparing((PeerId id) -> !table.isLiving(id))
                                        .thenComparing(id -> id))
                        .flatMap(table::description);
        List<InetAddress> addresses =
                peer.map(it -> addresses(it, places))
                        .orElseGet(() -> places.stream().map(Place::address))
                        .flatMap(literal -> DomainNames.literal(literal).stream())
                        .distinct()
                        .toList();
        if (!addresses.isEmpty()) {
            return Optional.of(new Direct(addresses));
        }
        return nodes.mapped().isEmpty()
                ? Optional.empty()
                : Optional.of(new Mapped(nodes.mapped()));
    }

    /// If a node is bound to another address of the host, that comes first: nodes that are not
    /// bound listen there too.
    private static Stream<String> addresses(PeerDescription peer, List<Place> places) {
        return Stream.concat(
                places.stream()
                        .map(Place::address)
                        .filter(it -> !peer.advertise().contains(it) && peer.hosts().contains(it)),
                peer.advertise().stream());
    }
}
