package io.epmesh.gossip.membership;

import static java.util.Comparator.comparingLong;
import static java.util.function.Predicate.not;

import io.epmesh.gossip.PeerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Decides which peer to probe next: in each period, the neighbour whose last exchange with this
/// peer is the oldest. So a peer that vanishes is soon probed by one of its neighbours, and the
/// cost does not grow with the mesh. Owned by the gossip thread; times are those of [Health#clock].
///
/// These peers are probed urgently, ahead of their turn:
///
/// - every neighbour, while a probe is failing, since a part of the mesh may be cut off
/// - an unreachable peer that is adjacent on the rings, after another peer went down, since the
///   lost peer may have been the only peer that probed it
/// - every unreachable peer, while indirect probes fail too, since a whole site may be gone
/// - a neighbour that has been silent for two periods, while this peer is a substitute neighbour
///   for other peers. Those peers may have no other prober, and probing them must not delay the
///   probes of the rest
final class ProbeSchedule {
    /// The normal interval between probes. These probes make up most of an idle peer's work.
    static final long PERIOD_NANOS = 1_500_000_000L;

    private static final long URGENT_NANOS = 100_000_000L;

    private final KnownPeers knownPeers;
    private final Neighbours neighbours;
    private final Probes probes;
    private final Health health;
    private final Map<PeerId, Long> exchangedAt = new HashMap<>();

    private long probedAt = -PERIOD_NANOS;
    private long lossAt = Long.MIN_VALUE;

    ProbeSchedule(KnownPeers knownPeers, Neighbours neighbours, Probes probes, Health health) {
        this.knownPeers = knownPeers;
        this.neighbours = neighbours;
        this.probes = probes;
        this.health = health;
    }

    void exchanged(PeerId id, long clock) {
        exchangedAt.put(id, clock);
    }

    /// Handles a peer that came up, went down or restarted. Its place in the probe order depends on
    /// when it was last heard: if new peers went first, a steady stream of them would starve all
    /// others.
    void reset(PeerId id, PeerState before, long now) {
        lossAt = before.isUp() ? health.clock(now) : lossAt;
        exchangedAt.remove(id);
        knownPeers
                .find(id)
                .ifPresent(knownPeer -> exchanged(id, health.clock(knownPeer.heardAt())));
    }

    /// The peer to probe now, if it is time.
    Optional<PeerId> next(long clock) {
        if (clock < dueAt()) {
            return Optional.empty();
        }
        probedAt = clock;
        List<PeerId> urgent = urgent();
        Collection<PeerId> due = urgent.isEmpty() ? neighbours.all() : urgent;
        return due.stream().filter(not(probes::isPending)).min(comparingLong(this::exchangedAt));
    }

    /// When the next probe is due. Urgent probes shorten the interval only while this peer is
    /// healthy: if answers are late already, more probes would delay them further.
    long dueAt() {
        boolean isSooner = health.multiplier() == 1 && !urgent().isEmpty();
        return probedAt + (isSooner ? URGENT_NANOS : PERIOD_NANOS);
    }

    private List<PeerId> urgent() {
        List<PeerId> urgent = new ArrayList<>(neighbours.all());
        urgent.addAll(neighbours.unreachable());
        long failingSince = probes.failingSince();
        boolean isAnyFailing = probes.isAnyFailingIndirectly();
        urgent.removeIf(id -> probes.isPending(id) || !isUrgent(id, failingSince, isAnyFailing));
        return urgent;
    }

    private boolean isUrgent(PeerId id, long failingSince, boolean isAnyFailing) {
        long last = exchangedAt(id);
        if (neighbours.unreachable().contains(id)) {
            boolean isOurs = isAnyFailing || neighbours.choice().adjacent().contains(id);
            return (isOurs && last < lossAt) || (isAnyFailing && last < failingSince);
        }
        boolean isOverdue = neighbours.hasDependents() && probedAt - last > 2 * PERIOD_NANOS;
        return isOverdue || last < failingSince;
    }

    private long exchangedAt(PeerId id) {
        return exchangedAt.getOrDefault(id, -1L);
    }
}
