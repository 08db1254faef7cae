package io.epmesh.names.table;

import io.epmesh.gossip.Key;
import io.epmesh.gossip.Mapping;
import io.epmesh.names.FullName;
import io.epmesh.names.PeerHosts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SortedMap;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// The indexes of a snapshot's mappings. They refer to the replicated values, and hold no decoded
/// copies, which would take half as much memory again. Immutable.
///
/// @param byName all mappings that this version can read, including those that lookups on this host
///   do not return. A name has one, but a `localhost` name has one for each writing host
/// @param concurrent the keys of the mappings that have several concurrent values
/// @param followers the mappings that track each host's address
/// @param addresses where the members' mappings lead
record MappingIndex(
        TreePMap<FullName, List<Mapping>> byName,
        TreePSet<Key> concurrent,
        Followers followers,
        MappedAddresses addresses) {
    static final MappingIndex EMPTY =
            new MappingIndex(
                    TreePMap.<FullName, List<Mapping>>empty(),
                    TreePSet.<Key>empty(),
                    Followers.NONE,
                    MappedAddresses.NONE);

    /// This avoids `getOrDefault`, which searches the tree twice for a missing name.
    List<Mapping> stored(FullName name) {
        return Objects.requireNonNullElse(byName.get(name), List.of());
    }

    List<DecodedMapping> decoded(FullName name) {
        return DecodedMapping.of(name, stored(name));
    }

    long count() {
        return byName.values().stream().mapToLong(List::size).sum();
    }

    /// The names whose mappings were written last, in no order.
    List<FullName> newest(int max) {
        Queue<Map.Entry<Long, FullName>> kept = new PriorityQueue<>(Map.Entry.comparingByKey());
        byName.forEach((name, stored) -> {
            long written = stored.get(0).winner().wallMillis();
            if (kept.size() < max || written > kept.element().getKey()) {
                kept.add(Map.entry(written, name));
            }
            if (kept.size() > max) {
                kept.remove();
            }
        });
        return kept.stream().map(Map.Entry::getValue).toList();
    }

    /// Builds the next version of the indexes. Used by one thread, once.
    static final class Builder {
        private final MappingIndex before;
        private final PeerHosts hostsBefore;
        private final PeerHosts hostsAfter;
        private final Map<String, Integer> addressGrowth = new HashMap<>();
        private TreePSet<Key> concurrent;
        private Followers followers;

        Builder(MappingIndex before, PeerHosts hostsBefore, PeerHosts hostsAfter) {
            this.before = before;
            this.hostsBefore = hostsBefore;
            this.hostsAfter = hostsAfter;
            this.concurrent = before.concurrent();
            this.followers = before.followers();
        }

        /// Replaces the mappings of one name. Call it for each name whose mappings have changed, or
        /// follow a host that has.
        void replace(List<DecodedMapping> was, List<DecodedMapping> is) {
            for (DecodedMapping one : was) {
                concurrent = concurrent.minus(one.stored().key());
                count(one, hostsBefore, -1);
            }
            for (DecodedMapping one : is) {
                if (one.stored().candidates().size() > 1) {
                    concurrent = concurrent.plus(one.stored().key());
                }
                count(one, hostsAfter, 1);
            }
            followers = followers.replace(was, is);
        }

        private void count(DecodedMapping one, PeerHosts hosts, int step) {
            if (one.value().member() && !one.target().hasLostItsPeer(hosts)) {
                addressGrowth.merge(one.target().addressHere(hosts), step, Integer::sum);
            }
        }

        /// @param replaced the mappings that the replaced names have now; may be modified
        MappingIndex build(SortedMap<FullName, List<Mapping>> replaced) {
            return new MappingIndex(
                    byName(replaced),
                    concurrent,
                    followers,
                    before.addresses().plus(addressGrowth));
        }

        private TreePMap<FullName, List<Mapping>> byName(
                SortedMap<FullName, List<Mapping>> replaced) {
            TreePMap<FullName, List<Mapping>> next = before.byName();
            if (next.isEmpty()) { // after a start, the whole tree is built in linear time
                replaced.values().removeIf(List::isEmpty);
                return TreePMap.fromSortedMap(replaced);
            }
            for (Map.Entry<FullName, List<Mapping>> it : replaced.entrySet()) {
                List<Mapping> stored = it.getValue();
                next = stored.isEmpty() ? next.minus(it.getKey()) : next.plus(it.getKey(), stored);
            }
            return next;
        }
    }
}
