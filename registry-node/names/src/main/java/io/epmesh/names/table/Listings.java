package io.epmesh.names.table;

import io.epmesh.gossip.Changes;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.FullName;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// Sorted indexes of mappings and peers. They are updated with each change, so that list requests
/// need not sort. Immutable.
///
/// @param mappings the keys of all mappings, including those that lookups on this host do not
///   return. A name has one key, but a `localhost` name has one for each writing host
/// @param concurrent the keys of the mappings that have several concurrent values
/// @param peers all peers in the snapshot
/// @param followers the mappings that track each host's address
/// @param addresses where the mappings lead
record Listings(
        TreePMap<FullName, List<Key>> mappings,
        TreePSet<Key> concurrent,
        TreePSet<PeerSortKey> peers,
        Followers followers,
        MappedAddresses addresses) {
    static final Listings EMPTY =
            new Listings(
                    TreePMap.empty(),
                    TreePSet.empty(),
                    TreePSet.empty(),
                    Followers.NONE,
                    MappedAddresses.NONE);

    /// Returns the indexes after `changes`.
    ///
    /// @param updates the mappings that may have changed
    Listings next(
            EntryDecoder before, EntryDecoder after, Changes changes, List<MappingUpdate> updates) {
        IndexEdit<Key> keys = new IndexEdit<>(mappings);
        TreePSet<Key> several = concurrent;
        for (MappingUpdate update : updates) {
            if (update.after().isEmpty()) {
                keys.edit(update.name()).remove(update.key());
            } else if (update.before().isEmpty()) {
                keys.edit(update.name()).add(update.key());
            }
            several =
                    update.stored().filter(it -> it.candidates().size() > 1).isPresent()
                            ? several.plus(update.key())
                            : several.minus(update.key());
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
                keys.apply(List::copyOf),
                several,
                sortedPeers,
                followers.next(updates),
                addresses.next(before.hosts(), after.hosts(), updates));
    }
}
