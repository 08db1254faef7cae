package io.epmesh.node.lookup;

import io.epmesh.gossip.PeerId;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.table.NameTable;
import java.util.List;
import java.util.stream.Stream;

/// The nodes that have one host part, as far as they decide where that name leads. It stays equal
/// while further nodes come and go at the same place. Immutable.
///
/// @param registered without duplicates
public record HostNodes(List<Location> registered, List<NodeEntry> mapped) {
    /// How many of a host's nodes are considered, which bounds the cost of resolving its name.
    public static final int SAMPLE = 32;

    public static final HostNodes NONE = new HostNodes(List.of(), List.of());

    /// Where a registered node runs.
    public record Location(PeerId owner, String host, String address) {}

    /// The nodes with exactly this host part. A mapping counts even if a registration has its name.
    public static HostNodes of(NameTable table, String host) {
        return new HostNodes(of(table.winnersOf(host)).registered(), mappings(table, host));
    }

    /// {@return the `mapped` nodes alone, which are quicker to find}
    public static List<NodeEntry> mappings(NameTable table, String host) {
        return of(table.mappingsOn(host)).mapped();
    }

    /// Nodes with port 0 take no connections, and do not count.
    public static HostNodes of(Stream<NodeEntry> entries) {
        List<NodeEntry> nodes = entries.filter(it -> it.port() != 0).limit(SAMPLE).toList();
        return new HostNodes(
                nodes.stream()
                        .flatMap(node ->
                                node.peer().stream()
                                        .map(id ->
                                                new Location(
                                                        PeerId.parse(id),
                                                        node.node().host(),
                                                        node.address())))
                        .distinct()
                        .toList(),
                nodes.stream()
                        .filter(node -> node.peer().isEmpty())
                        .map(NodeEntry::forComparison)
                        .toList());
    }

    /// Whether a peer's nodes have a say in where their host part leads. They have none if the name
    /// belongs to other peers, or to mappings.
    ///
    /// @param peers the peers that have the name as their own
    public boolean mayClaim(PeerId owner, List<PeerId> peers) {
        return peers.isEmpty() ? mapped.isEmpty() : peers.contains(owner);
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
