package io.epmesh.addon.dns;

import io.epmesh.core.lookup.DomainNames;
import io.epmesh.core.lookup.HostLocator;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.table.NameTable;
import io.epmesh.names.watch.NameHistory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Indexes the nodes of a name table by name, and its peers by host. If a node has several entries,
/// only the one that lookups return (the winner) is indexed. Names are in lower case. Owned by the
/// thread `dns`.
///
/// The index is built and updated only when a query arrives, so it costs nothing on a peer that
/// gets no queries.
final class NameIndex {
    /// Invariant: no inner map is empty.
    private final Map<String, Map<FullName, NodeEntry>> byName = new HashMap<>();

    /// The keys are the peers' host names and address literals.
    private final Map<String, List<PeerId>> peers = new HashMap<>();

    private NameHistory indexed;

    NameIndex(NameHistory first) {
        indexed = first;
        indexAllNodes();
        indexPeers();
    }

    @SuppressWarnings("ReferenceEquality") // unchanged maps are reused, and equals is slow
    void follow(NameHistory newest) {
        if (newest == indexed) {
            return;
        }
        NameHistory before = indexed;
        indexed = newest;
        newest.changedSince(before.version())
                .ifPresentOrElse(names -> names.forEach(this::update), this::indexAllNodes);
        if (newest.table().descriptions() != before.table().descriptions()) {
            indexPeers();
        }
    }

    NameTable table() {
        return indexed.table();
    }

    Collection<NodeEntry> named(String name) {
        return byName.getOrDefault(name, Map.of()).values();
    }

    /// A peer that has `host` as a host name or an advertised address, preferably a living one.
    Optional<PeerDescription> peer(String host) {
        return HostLocator.preferredPeer(peers.getOrDefault(host, List.of()).stream(), table());
    }

    /// Leaves out a drained node, and one whose port is 0, which accepts no connections.
    private void update(FullName name) {
        String key = DomainNames.lower(name.name());
        Map<FullName, NodeEntry> group = byName.computeIfAbsent(key, _ -> new TreeMap<>());
        indexed.winner(name)
                .filter(entry -> entry.port() != 0 && !entry.isDrained())
                .ifPresentOrElse(entry -> group.put(name, entry), () -> group.remove(name));
        if (group.isEmpty()) {
            byName.remove(key);
        }
    }

    private void indexAllNodes() {
        byName.clear();
        table().names().forEach(this::update);
    }

    private void indexPeers() {
        peers.clear();
        table().descriptions()
                .forEach((id, peer) ->
                        Stream.concat(peer.hosts().stream(), peer.advertise().stream())
                                .map(DomainNames::lower)
                                .forEach(key ->
                                        peers.computeIfAbsent(key, _ -> new ArrayList<>())
                                                .add(id)));
    }
}
