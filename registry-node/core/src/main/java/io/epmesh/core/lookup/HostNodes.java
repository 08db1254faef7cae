package io.epmesh.core.lookup;

import io.epmesh.gossip.PeerId;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerHosts;
import io.epmesh.names.table.NameTable;
import java.util.List;
import java.util.stream.Stream;

/// A summary of the nodes with one host part, with only the facts needed to resolve that host name.
/// The value stays equal when further nodes start or stop at the same peer and address. Immutable.
///
/// @param registered the locations of the registered nodes, without duplicates
public record HostNodes(List<Location> registered, List<NodeEntry> mapped) {
    /// How many of a host's nodes are considered, which bounds the cost of resolving its name.
    public static final int SAMPLE = 32;

    public static final HostNodes NONE = new HostNodes(List.of(), List.of());

    /// Where a registered node runs.
    public record Location(PeerId owner, String host, String address) {}

    /// The nodes with exactly this host part. A mapping counts even if a registration has its name.
    public static HostNodes of(NameTable table, String host) {
        return new HostNodes(
                sample(table.registeredOn(host)).map(HostNodes::location).distinct().toList(),
                mappings(table, host));
    }

    /// {@return only the mappings with this host part} This is cheaper than collecting the
    /// registrations too.
    public static List<NodeEntry> mappings(NameTable table, String host) {
        return sample(table.mappingsOn(host)).map(NodeEntry::forComparison).toList();
    }

    /// Nodes with port 0 take no connections, and do not count.
    private static Stream<NodeEntry> sample(Stream<NodeEntry> entries) {
        return entries.filter(it -> it.port() != 0).limit(SAMPLE);
    }

    private static Location location(NodeEntry node) {
        return new Location(
                PeerId.parse(node.peer().orElseThrow()), node.node().host(), node.address());
    }

    /// Whether the nodes of `owner` count when their host part is resolved; see
    /// [PeerHosts#mayClaim].
    ///
    /// @param peers the peers that have the name as their own
    public boolean mayClaim(PeerId owner, List<PeerId> peers) {
        return PeerHosts.mayClaim(owner, peers, !mapped.isEmpty());
    }

    public boolean isEmpty() {
        return registered.isEmpty() && mapped.isEmpty();
    }

    /// Merges in the nodes of a host part that differs only in case.
    public HostNodes and(HostNodes other) {
        return new HostNodes(
                Stream.concat(registered.stream(), other.registered.stream()).distinct().toList(),
                Stream.concat(mapped.stream(), other.mapped.stream()).toList());
    }
}
