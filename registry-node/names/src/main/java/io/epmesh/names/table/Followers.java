package io.epmesh.names.table;

import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.FollowedHost;
import io.epmesh.names.PeerHosts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.TreePSet;

/// An index from each host to the mappings that track ("follow") its address. It avoids scanning
/// all mappings when a peer changes. Immutable.
///
/// @param byHost the keys of the mappings for each host; no set is empty
record Followers(PMap<FollowedHost, TreePSet<Key>> byHost) {
    static final Followers NONE = new Followers(HashTreePMap.empty());

    /// Replaces the mappings of one name.
    Followers replace(List<DecodedMapping> was, List<DecodedMapping> is) {
        Map<Key, FollowedHost> before = followed(was);
        Map<Key, FollowedHost> after = followed(is);
        if (before.equals(after)) {
            return this;
        }
        PMap<FollowedHost, TreePSet<Key>> next = byHost;
        for (Map.Entry<Key, FollowedHost> it : before.entrySet()) {
            FollowedHost host = it.getValue();
            TreePSet<Key> rest = next.getOrDefault(host, TreePSet.empty()).minus(it.getKey());
            next = rest.isEmpty() ? next.minus(host) : next.plus(host, rest);
        }
        for (Map.Entry<Key, FollowedHost> it : after.entrySet()) {
            FollowedHost host = it.getValue();
            next = next.plus(host, next.getOrDefault(host, TreePSet.empty()).plus(it.getKey()));
        }
        return new Followers(next);
    }

    private static Map<Key, FollowedHost> followed(List<DecodedMapping> mappings) {
        Map<Key, FollowedHost> hosts = new HashMap<>();
        for (DecodedMapping one : mappings) {
            one.target().follows().ifPresent(host -> hosts.put(one.stored().key(), host));
        }
        return hosts;
    }

    /// The keys of the mappings whose address may be different now that `peers` have changed.
    @SuppressWarnings("ReferenceEquality") // PeerHosts is reused if no host has changed
    Stream<Key> of(Set<PeerId> peers, PeerHosts before, PeerHosts after) {
        if (before == after) {
            return Stream.empty();
        }
        Set<String> names = before.changedNames(after, peers).collect(Collectors.toSet());
        return byHost.entrySet().stream()
                .filter(it ->
                        names.contains(it.getKey().name())
                                || it.getKey().peer().filter(peers::contains).isPresent())
                .flatMap(it -> it.getValue().stream());
    }
}
