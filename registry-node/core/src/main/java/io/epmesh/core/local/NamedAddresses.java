package io.epmesh.core.local;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Limits;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PublishedNode;
import java.util.List;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// IP addresses of this host that appear in node names, as in `a@10.0.0.2`, but not in `host-name`.
/// They are added to the peer's published host names, because other peers dial the address in a
/// node's name only if it is listed there. Otherwise they would dial `advertise`, which may be
/// outside the nodes' private network. Immutable.
record NamedAddresses(PMap<Key, String> byNode) {
    static final NamedAddresses NONE = new NamedAddresses(HashTreePMap.<Key, String>empty());

    NamedAddresses plus(PublishedNode node, PeerDescription peer) {
        return node.namedAddress()
                .filter(it -> !PeerAddresses.of(peer).contains(it) && OwnAddresses.contains(it))
                .map(it -> new NamedAddresses(byNode.plus(node.key(), Addresses.text(it))))
                .orElseGet(() -> minus(node.key()));
    }

    NamedAddresses minus(Key node) {
        return byNode.containsKey(node) ? new NamedAddresses(byNode.minus(node)) : this;
    }

    /// Appends the addresses to a peer's host names, if the result fits into one gossiped value.
    PeerDescription addTo(PeerDescription peer) {
        Stream<String> missing =
                byNode.values().stream()
                        .distinct()
                        .filter(it -> !peer.hosts().contains(it))
                        .sorted();
        List<String> hosts = Stream.concat(peer.hosts().stream(), missing).toList();
        PeerDescription extended = peer.toBuilder().hosts(hosts).build();
        return extended.encode().length() <= Limits.VALUE_BYTES ? extended : peer;
    }
}
