package io.epmesh.names.table;

import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.FollowedHost;
import io.epmesh.names.PeerHosts;
import java.util.List;
import java.util.Optional;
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

    Followers next(List<MappingUpdate> updates) {
        PMap<FollowedHost, TreePSet<Key>> next = byHost;
        for (MappingUpdate update : updates) {
            Key key = update.key();
            Optional<FollowedHost> was = update.before().flatMap(it -> it.target().follows());
            Optional<FollowedHost> is = update.after().flatMap(it -> it.target().follows());
            if (was.equals(is)) {
                continue;
            }
            if (was.isPresent()) {
                TreePSet<Key> rest = next.getOrDefault(was.get(), TreePSet.empty()).minus(key);
                next = rest.isEmpty() ? next.minus(was.get()) : next.plus(was.get(), rest);
            }
            if (is.isPresent()) {
                next = next.plus(is.get(), next.getOrDefault(is.get(), TreePSet.empty()).plus(key));
            }
        }
        return new Followers(next);
    }

    /// The keys of the mappings whose address may be different now that `peers` have changed.
    @SuppressWarnings("ReferenceEquality") // PeerHosts is reused if no host has changed
    Stream<Key> of(Set<PeerId> peers, PeerHosts before, PeerHosts after) {
        Set<String> names =
                peers.stream()
                        .filter(id -> !before.ofPeer(id).equals(after.ofPeer(id)))
                        .flatMap(id -> Stream.of(before.ofPeer(id), after.ofPeer(id)))
                        .flatMap(Optional::stream)
                        .flatMap(host -> host.names().stream())
                        .collect(Collectors.toSet());
        if (before == after) {
            return Stream.empty();
        }
        return byHost.entrySet().stream()
                .filter(it ->
                        names.contains(it.getKey().name())
                                || it.getKey().peer().filter(peers::contains).isPresent())
                .flatMap(it -> it.getValue().stream());
    }
}
