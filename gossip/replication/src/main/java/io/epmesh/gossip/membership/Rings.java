package io.epmesh.gossip.membership;

import static java.util.Objects.requireNonNullElseGet;

import io.epmesh.gossip.PeerId;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.pcollections.TreePMap;

/// Arranges the peers on a few hash rings, each in a different order. Peers that know the same
/// peers compute the same rings without coordination, so adjacency is mutual. Such rings form an
/// expander graph: all peers are a few hops apart, even after many are lost.
///
/// After "Stable and consistent membership at scale with Rapid" (Suresh, Malkhi, Gopalan, Carreiro,
/// Lokhandwala; 2018). Immutable and thread-safe; a change takes logarithmic time.
public final class Rings {
    /// The number of rings. Each ring gives a peer a successor and a predecessor.
    public static final int COUNT = 3;

    /// Up to this number of peers, all are adjacent.
    static final int FULL_MESH_SIZE = 12;

    static final Rings EMPTY = new Rings(Collections.nCopies(COUNT, TreePMap.empty()));

    /// For each ring, the peers by their position on it.
    private final List<TreePMap<Long, PeerId>> rings;

    private Rings(List<TreePMap<Long, PeerId>> rings) {
        this.rings = rings;
    }

    int size() {
        return rings.getFirst().size();
    }

    Rings plus(PeerId peer) {
        return each(ring -> rings.get(ring).plus(place(peer, ring), peer));
    }

    Rings minus(Set<PeerId> peers) {
        return each(i -> rings.get(i).minusAll(peers.stream().map(it -> place(it, i)).toList()));
    }

    private static Rings each(IntFunction<TreePMap<Long, PeerId>> next) {
        return new Rings(IntStream.range(0, COUNT).mapToObj(next).toList());
    }

    /// The successors and predecessors of `peer` on all rings, or all other peers in a small mesh.
    /// `peer` itself need not be on the rings.
    Set<PeerId> adjacent(PeerId peer) {
        return select(peer, (_, _) -> true);
    }

    /// The peers with which `peer` exchanges broadcasts: both neighbours on ring 0, and half of the
    /// links of ring 1. That makes three on average; each further link would cost every peer
    /// another copy of each update. If any single peer is lost, updates still reach all others.
    /// This choice is part of the protocol, as is [#place].
    Set<PeerId> linked(PeerId peer) {
        return select(peer, (ring, place) -> ring == 0 || (ring == 1 && place % 2 == 0));
    }

    /// Selects among the peers that are adjacent to `peer`.
    ///
    /// @param joins given a ring and a position, whether to include the link from the peer at that
    ///   position to its successor
    private Set<PeerId> select(PeerId peer, BiPredicate<Integer, Long> joins) {
        if (size() <= FULL_MESH_SIZE) {
            return new TreeSet<>(rings.getFirst().minus(place(peer, 0)).values());
        }
        Set<PeerId> some = new TreeSet<>();
        for (int ring = 0; ring < COUNT; ring++) {
            TreePMap<Long, PeerId> peers = rings.get(ring);
            long place = place(peer, ring);
            var next = requireNonNullElseGet(peers.higherEntry(place), peers::firstEntry);
            var previous = requireNonNullElseGet(peers.lowerEntry(place), peers::lastEntry);
            if (joins.test(ring, place)) {
                some.add(next.getValue());
            }
            if (joins.test(ring, previous.getKey())) {
                some.add(previous.getValue());
            }
        }
        return some;
    }

    /// A peer's position on a ring. Part of the protocol: if peers computed it differently,
    /// neighbours would not be mutual.
    private static long place(PeerId peer, int ring) {
        long mixed = peer.high() * 0x9e3779b97f4a7c15L + peer.low() + ring;
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }
}
