package io.epmesh.gossip.membership;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.membership.PeerState.Dead;
import io.epmesh.gossip.membership.PeerState.Suspect;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;

/// The timers that turn suspects into dead peers. Each peer runs its own, so a death needs no
/// message. Owned by the gossip thread.
final class Suspicions {
    /// Rounds for a suspicion to reach its peer, and for the refutation to come back.
    static final int ROUNDS = 4;

    /// With more timers than this, suspicions are sent again in batches, [#REPEATS_PER_ROUND] times
    /// a round. After many peers are lost, some timer expires at almost every tick, and each expiry
    /// would otherwise cost messages.
    private static final int FEW = 8;

    private static final int REPEATS_PER_ROUND = 4;

    private final KnownPeers knownPeers;
    private final Health health;

    /// The timers, earliest first. A timer is ignored if its peer's state has changed since it was
    /// set.
    private final Queue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::at));

    /// The suspects that have let a round pass without a refutation. They are reported again at
    /// `repeatAt`.
    private final Set<PeerId> unrefuted = new LinkedHashSet<>();

    private long repeatAt;

    private record Timer(PeerId id, Suspect state, int round, long at) {}

    Suspicions(KnownPeers knownPeers, Health health) {
        this.knownPeers = knownPeers;
        this.health = health;
    }

    void start(PeerId id, Suspect state, long now) {
        schedule(id, state, state.refused() ? ROUNDS : 1, now);
    }

    private void schedule(PeerId id, Suspect state, int round, long now) {
        long timeout = state.refused() ? Probes.REFUSED_NANOS : roundNanos();
        timers.add(new Timer(id, state, round, health.deadline(timeout, now)));
    }

    /// A round grows with the logarithm of the mesh's size, as the hops of a broadcast do.
    private long roundNanos() {
        return (long) (Probes.TIMEOUT_NANOS * Math.max(1, Math.log10(knownPeers.rings().size())));
    }

    /// Returns the suspects to report again, since their refutation may have been lost.
    List<PeerId> tick(long now) {
        while (nextTimerAt() <= health.clock(now)) {
            Timer timer = timers.remove();
            boolean stands = knownPeers.state(timer.id()).equals(timer.state());
            if (stands && timer.round() == ROUNDS) {
                knownPeers.merge(timer.id(), new Dead(timer.state().heartbeat()), now);
            } else if (stands) {
                unrefuted.add(timer.id());
                schedule(timer.id(), timer.state(), timer.round() + 1, now);
            }
        }
        unrefuted.removeIf(id -> !(knownPeers.state(id) instanceof Suspect));
        if (unrefuted.isEmpty() || health.clock(now) < repeatAt) {
            return List.of();
        }
        long pause = timers.size() > FEW ? roundNanos() / REPEATS_PER_ROUND : 0;
        repeatAt = health.deadline(pause, now);
        List<PeerId> due = List.copyOf(unrefuted);
        unrefuted.clear();
        return due;
    }

    long dueAt() {
        return Math.min(nextTimerAt(), unrefuted.isEmpty() ? Long.MAX_VALUE : repeatAt);
    }

    private long nextTimerAt() {
        return timers.isEmpty() ? Long.MAX_VALUE : timers.element().at();
    }
}
