package io.epmesh.gossip.membership;

import io.epmesh.base.network.RoundTrip;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.RoundTrips;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// Estimates the round trip to each peer from the answers to probes and status queries. Owned by
/// the gossip thread.
///
/// The estimate is the shorter of the last two measurements, where the second request was sent
/// after the first answer arrived. So the late answers of a peer that was frozen do not raise the
/// estimate, and one prompt answer lowers it at once. A peer that does not answer keeps its
/// estimate.
///
/// Of two neighbours, always the same one may probe the other. So a probe also reports its sender's
/// estimate, and the receiver uses the longer of the two.
///
/// Only neighbours probe each other. So a peer that finds all its neighbours slow reports that to
/// each other peer once.
public final class RoundTripMeter {
    private final KnownPeers knownPeers;
    private PMap<PeerId, Link> links = HashTreePMap.empty();

    /// The estimates of `links` that are slow, usually none.
    private PMap<PeerId, RoundTrip> slow = HashTreePMap.empty();

    /// The incarnations of the peers that know that all neighbours of this peer are slow.
    private final Map<PeerId, Long> informed = new TreeMap<>();

    /// @param last the latest measurement, which ended at `lastAt`
    /// @param own the estimate from this peer's measurements
    /// @param reported the peer's estimate
    private record Link(long last, long lastAt, long own, long reported) {}

    private record Estimates(
            Map<PeerId, Link> links, Map<PeerId, RoundTrip> slow, Map<PeerId, KnownPeer> knownPeers)
            implements RoundTrips {
        @Override
        public RoundTrip to(PeerId peer) {
            return links.containsKey(peer) ? slow.getOrDefault(peer, RoundTrip.FAST) : slowest();
        }

        @Override
        public RoundTrip slowest() {
            return slow.entrySet().stream()
                    .filter(it -> isUp(it.getKey()))
                    .map(Map.Entry::getValue)
                    .max(Comparator.naturalOrder())
                    .orElse(RoundTrip.FAST);
        }

        private boolean isUp(PeerId peer) {
            KnownPeer knownPeer = knownPeers.get(peer);
            return knownPeer != null && knownPeer.isUp();
        }
    }

    RoundTripMeter(KnownPeers knownPeers) {
        this.knownPeers = knownPeers;
    }

    /// The current estimates. The result does not change, and any thread may read it.
    public RoundTrips estimates() {
        return new Estimates(links, slow, knownPeers.table());
    }

    /// Records an answer that has arrived `nanos` after its request was sent.
    public void measured(PeerId knownPeer, long nanos, long now) {
        if (nanos < 0) {
            return; // the answer to an earlier incarnation, which had another clock
        }
        Link before = links.get(knownPeer);
        if (before == null) {
            long own = Math.min(nanos, estimates().slowest().nanos());
            put(knownPeer, new Link(nanos, now, own, 0));
            return;
        }
        long reported = Math.min(before.reported(), nanos);
        long shorter = Math.min(before.last(), nanos);
        boolean overlaps = now - nanos - before.lastAt() < 0;
        put(
                knownPeer,
                overlaps
                        ? new Link(
                                shorter, before.lastAt(), Math.min(before.own(), nanos), reported)
                        : new Link(nanos, now, shorter, reported));
    }

    /// Records the estimate in a peer's probe.
    void reported(PeerId knownPeer, RoundTrip theirs, long now) {
        Link before = links.getOrDefault(knownPeer, new Link(theirs.nanos(), now, 0, 0));
        put(knownPeer, new Link(before.last(), before.lastAt(), before.own(), theirs.nanos()));
    }

    /// The estimate for a probe of a peer. It leaves out what the peer has reported, or the two
    /// peers could confirm an old estimate to each other forever.
    RoundTrip toReport(PeerId knownPeer) {
        Link link = links.get(knownPeer);
        RoundTrip own = link == null ? RoundTrip.FAST : new RoundTrip(link.own());
        return own.isSlow() ? own : RoundTrip.FAST;
    }

    /// If all neighbours are slow, passes the shortest of their estimates to `report`, with one
    /// other peer that has not got it yet. Once a neighbour is fast again, it withdraws that
    /// estimate from one peer in the same way.
    void informNext(Set<PeerId> neighbours, BiConsumer<PeerId, RoundTrip> report) {
        if (neighbours.isEmpty() || !slow.keySet().containsAll(neighbours)) {
            if (!informed.isEmpty() && neighbours.stream().anyMatch(this::isMeasuredFast)) {
                PeerId knownPeer = informed.keySet().iterator().next();
                informed.remove(knownPeer);
                report.accept(knownPeer, RoundTrip.FAST);
            }
            return;
        }
        for (KnownPeer knownPeer : knownPeers.table().values()) {
            Long incarnation = knownPeer.state().heartbeat().incarnation();
            boolean isOther = knownPeer.isUp() && !neighbours.contains(knownPeer.id());
            if (isOther && !incarnation.equals(informed.put(knownPeer.id(), incarnation))) {
                Stream<RoundTrip> estimates = neighbours.stream().map(estimates()::to);
                report.accept(
                        knownPeer.id(), estimates.min(Comparator.naturalOrder()).orElseThrow());
                return;
            }
        }
    }

    /// Records that a neighbour is sent a probe. The estimate in that probe replaces any report
    /// from [#informNext], so that report needs no withdrawal.
    void neighbourProbed(PeerId neighbour) {
        informed.remove(neighbour);
    }

    private boolean isMeasuredFast(PeerId knownPeer) {
        return links.containsKey(knownPeer) && !slow.containsKey(knownPeer);
    }

    /// Drops the estimates of peers that are no longer in the table of peers.
    void prune() {
        informed.keySet().retainAll(knownPeers.table().keySet());
        for (PeerId peer : links.keySet()) {
            if (knownPeers.find(peer).isEmpty()) {
                links = links.minus(peer);
                slow = slow.minus(peer);
            }
        }
    }

    private void put(PeerId knownPeer, Link link) {
        RoundTrip estimate = new RoundTrip(Math.max(link.own(), link.reported()));
        links = links.plus(knownPeer, link);
        slow = estimate.isSlow() ? slow.plus(knownPeer, estimate) : slow.minus(knownPeer);
    }
}
