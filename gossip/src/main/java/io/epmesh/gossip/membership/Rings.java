package io.epmesh.gossip.membership;

import io.epmesh.gossip.PeerId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/// Peers on a few rings, each of which has them in another order. Whoever knows the same peers has
/// the same rings, without any agreement, so those next to each other both know it. Such rings form
/// an expander: all peers are a few hops apart, even after many are lost.
///
/// After "Stable and consistent membership at scale with Rapid" (Suresh, Malkhi, Gopalan, Carreiro,
/// Lokhandwala; 2018). Immutable and thread-safe; a change takes logarithmic time.
public final class Rings {
    /// Each adds a successor and a predecessor.
    public static final int COUNT = 3;

    /// Up to this number of peers, all are beside each other.
    static final int EVERYBODY = 12;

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

    public Rings minus(PeerId peer) {
        return each(ring -> rings.get(ring).minus(place(peer, ring)));
    }

    Rings minusAll(Set<PeerId> peers) {
        Rings rest = this;
        for (PeerId peer : peers) {
            rest = rest.minus(peer);
        }
        return rest;
    }

    private static Rings each(IntFunction<TreePMap<Long, PeerId>> next) {
        return new Rings(IntStream.range(0, COUNT).mapToObj(next).toList());
    }

    /// The peers next to one on any ring, whether it is on the rings or not.
    Set<PeerId> beside(PeerId peer) {
        return select(peer, (_, _) -> true);
    }

    /// The peers that a peer exchanges news with. There are three on average, since each further
    /// one would add a copy for every peer. If any one peer is lost, news still reaches all others.
    Set<PeerId> linked(PeerId peer) {
        return select(peer, Rings::isLinked);
    }

    /// Part of the protocol, as is [#place].
    private static boolean isLinked(int ring, long place) {
        return ring == 0 || (ring == 1 && place % 2 == 0);
    }

    /// Chooses among the pairs of peers that are beside each other.
    private interface Choice {
        /// Whether to take the peer at a place and the next one on the ring.
        boolean takes(int ring, long place);
    }

    private Set<PeerId> select(PeerId peer, Choice choice) {
        Set<PeerId> some = new TreeSet<>();
        if (size() <= EVERYBODY) {
            some.addAll(rings.getFirst().values());
        } else {
            for (int ring = 0; ring < COUNT; ring++) {
                TreePMap<Long, PeerId> peers = rings.get(ring);
                long place = place(peer, ring);
                if (choice.takes(ring, place)) {
                    some.add(either(peers.higherEntry(place), peers.firstEntry()).getValue());
                }
                var last = either(peers.lowerEntry(place), peers.lastEntry());
                if (choice.takes(ring, last.getKey())) {
                    some.add(last.getValue());
                }
            }
        }
        some.remove(peer);
        return some;
    }

    private static Map.Entry<Long, PeerId> either(
            Map.@Nullable Entry<Long, PeerId> next, Map.Entry<Long, PeerId> around) {
        return next == null ? around : next;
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
