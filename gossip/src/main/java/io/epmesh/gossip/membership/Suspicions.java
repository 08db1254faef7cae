package io.epmesh.gossip.membership;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.membership.MemberState.Dead;
import io.epmesh.gossip.membership.MemberState.Suspect;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

/// The timers that turn suspects into dead members. Each peer runs its own, so a death needs no
/// message. Owned by the gossip thread.
final class Suspicions {
    /// Rounds for a suspicion to reach its member, and for the refutation to come back.
    static final int ROUNDS = 4;

    private final Members members;
    private final Health health;

    /// A timer is void when the state of its member has changed.
    private final Queue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::at));

    private record Timer(PeerId id, Suspect state, int round, long at) {}

    Suspicions(Members members, Health health) {
        this.members = members;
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
        return (long) (Probes.TIMEOUT_NANOS * Math.max(1, Math.log10(members.rings().size())));
    }

    /// Returns the suspects that begin another round. Their refutation may have been lost.
    List<PeerId> tick(long now) {
        List<PeerId> unrefuted = new ArrayList<>();
        while (dueAt() <= health.clock(now)) {
            Timer timer = timers.remove();
            boolean stands = members.state(timer.id()).equals(timer.state());
            if (stands && timer.round() == ROUNDS) {
                members.merge(timer.id(), new Dead(timer.state().beat()), now);
            } else if (stands) {
                unrefuted.add(timer.id());
                schedule(timer.id(), timer.state(), timer.round() + 1, now);
            }
        }
        return unrefuted;
    }

    long dueAt() {
        return timers.isEmpty() ? Long.MAX_VALUE : timers.element().at();
    }
}
