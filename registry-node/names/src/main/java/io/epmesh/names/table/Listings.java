package io.epmesh.names.table;

import io.epmesh.gossip.Changes;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Mapping;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeMapping;
import io.epmesh.names.table.RankedEntry.Ref;
import java.util.HashSet;
import java.util.Set;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.TreePSet;

/// Sorted indexes of mappings and peers. They are updated with each change, so that list requests
/// need not sort. Immutable.
///
/// @param mappings the names of all mappings, including those that lookups on this host do not
///   return
/// @param localKeys the keys of each mapped `localhost` name; there is one key per writing host
/// @param peers all peers in the snapshot
/// @param followers the mappings that track each host's address
record Listings(
        TreePSet<FullName> mappings,
        PMap<FullName, TreePSet<Key>> localKeys,
        TreePSet<PeerSortKey> peers,
        Followers followers) {
    static final Listings EMPTY =
            new Listings(TreePSet.empty(), HashTreePMap.empty(), TreePSet.empty(), Followers.NONE);

    /// The keys under which a name may be mapped.
    Set<Key> keys(FullName name) {
        return name.hasLoopbackHost()
                ? localKeys.getOrDefault(name, TreePSet.empty())
                : Set.of(NodeMapping.key(name));
    }

    /// Returns the indexes after `changes`.
    ///
    /// @param names the name table's `FullName` instances, which are shared to save memory
    Listings next(
            EntryDecoder before, EntryDecoder after, Changes changes, PMap<Ref, FullName> names) {
        TreePSet<FullName> mappedNames = mappings;
        PMap<FullName, TreePSet<Key>> local = localKeys;
        for (Key key : changes.mappings()) {
            if (key.kind() != NodeMapping.KIND) {
                continue;
            }
            FullName inTable = names.get(Ref.ofMapping(key));
            FullName name = inTable != null ? inTable : NodeMapping.node(key).orElse(null);
            if (name == null) {
                continue;
            }
            boolean isMapped = inTable != null || isReadable(key, after.snapshot());
            if (name.hasLoopbackHost()) {
                TreePSet<Key> keys = local.getOrDefault(name, TreePSet.empty());
                keys = isMapped ? keys.plus(key) : keys.minus(key);
                isMapped = !keys.isEmpty();
                local = isMapped ? local.plus(name, keys) : local.minus(name);
            }
            mappedNames = isMapped ? mappedNames.plus(name) : mappedNames.minus(name);
        }
        TreePSet<PeerSortKey> sortedPeers = peers;
        Set<PeerId> owners = new HashSet<>(changes.owners());
        owners.addAll(changes.entries().keySet());
        for (PeerId owner : owners) {
            PeerSortKey was = PeerSortKey.of(owner, before.descriptions());
            PeerSortKey is = PeerSortKey.of(owner, after.descriptions());
            boolean known = after.snapshot().owners().containsKey(owner);
            if (!known || !was.equals(is)) {
                sortedPeers = sortedPeers.minus(was);
            }
            if (known && !sortedPeers.contains(is)) {
                sortedPeers = sortedPeers.plus(is);
            }
        }
        return new Listings(
                mappedNames,
                local,
                sortedPeers,
                followers.next(before.snapshot(), after.snapshot(), changes.mappings()));
    }

    private static boolean isReadable(Key key, Snapshot snapshot) {
        Mapping mapping = snapshot.mappings().get(key);
        return mapping != null && NodeMapping.decode(key, mapping.winner().value()).isPresent();
    }
}
