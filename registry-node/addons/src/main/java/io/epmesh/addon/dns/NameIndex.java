package io.epmesh.addon.dns;

import io.epmesh.core.lookup.DomainNames;
import io.epmesh.core.lookup.HostLocator;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.table.NameTable;
import io.epmesh.names.watch.NameHistory;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/// Indexes the nodes and peers of a name table by name, host and address. If a node has several
/// entries, only the one that lookups return (the winner) is indexed. Names are in lower case.
/// Owned by the thread `dns`.
///
/// The index is built and updated only when a query arrives, so it costs nothing on a peer that
/// gets no queries.
final class NameIndex {
    private final Groups byName = new Groups(entry -> DomainNames.lower(entry.node().name()));
    private final Groups byHost = new Groups(entry -> DomainNames.lower(entry.node().host()));
    private final Groups byAddress = new Groups(NodeEntry::address);
    private final List<Groups> all = List.of(byName, byHost, byAddress);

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
                .ifPresentOrElse(
                        names -> names.forEach(name -> replace(name, before)), this::indexAllNodes);
        if (newest.table().descriptions() != before.table().descriptions()) {
            indexPeers();
        }
    }

    NameTable table() {
        return indexed.table();
    }

    Collection<NodeEntry> named(String name) {
        return byName.get(name);
    }

    Collection<NodeEntry> onHost(String host) {
        return byHost.get(host);
    }

    Collection<NodeEntry> at(InetAddress address) {
        return byAddress.get(address.getHostAddress());
    }

    /// Returns the peers that have `host` as a host name or an advertised address.
    List<PeerId> peers(String host) {
        return peers.getOrDefault(host, List.of());
    }

    /// One of [#peers], preferably a living one.
    Optional<PeerDescription> peer(String host) {
        return HostLocator.preferredPeer(peers(host).stream(), table());
    }

    private void replace(FullName name, NameHistory before) {
        before.winner(name).ifPresent(entry -> all.forEach(groups -> groups.remove(entry)));
        add(name);
    }

    /// Indexes a node, unless its port is 0, which means that it accepts no connections.
    private void add(FullName name) {
        indexed.winner(name)
                .filter(entry -> entry.port() != 0)
                .ifPresent(entry -> all.forEach(groups -> groups.add(entry)));
    }

    private void indexAllNodes() {
        all.forEach(groups -> groups.byKey().clear());
        table().names().forEach(this::add);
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

    /// Node entries grouped by a key. Invariant: no group is empty.
    private record Groups(
            Function<NodeEntry, String> key, Map<String, Map<FullName, NodeEntry>> byKey) {
        Groups(Function<NodeEntry, String> key) {
            this(key, new HashMap<>());
        }

        Collection<NodeEntry> get(String wanted) {
            return byKey.getOrDefault(wanted, Map.of()).values();
        }

        void add(NodeEntry entry) {
            byKey.computeIfAbsent(key.apply(entry), _ -> new TreeMap<>()).put(entry.node(), entry);
        }

        void remove(NodeEntry entry) {
            byKey.computeIfPresent(
                    key.apply(entry),
                    (_, group) -> {
                        group.remove(entry.node());
                        return group.isEmpty() ? null : group;
                    });
        }
    }
}
