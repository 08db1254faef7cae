package io.epmesh.names.table;

import io.epmesh.gossip.PeerId;
import io.epmesh.names.PeerDescription;
import java.util.List;
import org.pcollections.PMap;

/// The sort key of a peer in lists: its hosts, then its id.
///
/// @param hosts its names, as one text
public record PeerSortKey(String hosts, PeerId id) implements Comparable<PeerSortKey> {
    static PeerSortKey of(PeerId id, PMap<PeerId, PeerDescription> descriptions) {
        PeerDescription known = descriptions.get(id);
        return new PeerSortKey((known == null ? List.of() : known.hosts()).toString(), id);
    }

    @Override
    public int compareTo(PeerSortKey other) {
        int byHosts = hosts.compareTo(other.hosts);
        return byHosts != 0 ? byHosts : id.compareTo(other.id);
    }
}
