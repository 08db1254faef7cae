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

/// Peers on a few rings, each of which has them in another order. Peers that know the same members
/// have the same rings, without any agreement, so those next to each other both know it. Such rings
/// form an expander: all peers are a few hops apart, even after many are lost.
///
/// After "Stable and consistent membership at scale with Rapid" (Suresh, Malkhi, Gopalan, Carreiro,
/// Lokhandwala; 2018). Immutable and thread-safe; a change takes logarithmic time.
public final class Rings {
    /// Each adds a successor and a predecessor.
    public static final int COUNT = 3;

    /// Up to this number of peers, all are adjacent.
    static final int FULL_MESH_SIZE = 12;

    static final Rings EMPTY = new Rings(Collections.nCopies(COUNT, TreePMap.empty()));

    /// By place.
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

    /// The peers next to one on any ring, whether it is on the rings or not.
    Set<PeerId> adjacent(PeerId peer) {
        return select(peer, (_, _) -> true);
    }

    /// The peers that a peer exchanges news with. There are three on average, since each further
    /// one would add a copy for every peer. If any one peer is lost, news still reaches all others.
    /// This choice is part of the protocol, as is [#place].
    Set<PeerId> linked(PeerId peer) {
        return select(peer, (ring, place) -> ring == 0 || (ring == 1 && place % 2 == 0));
    }

    /// @param joins whether the peer at a place of a ring and its successor select each other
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
