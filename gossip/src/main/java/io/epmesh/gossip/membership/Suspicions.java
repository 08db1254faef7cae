package io.epmesh.gossip.membership;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.membership.MemberState.Dead;
import io.epmesh.gossip.membership.MemberState.Suspect;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;

/// The timers that turn suspects into dead members. Each peer runs its own, so a death needs no
/// message. Owned by the gossip thread.
final class Suspicions {
    /// Timeouts for a suspicion to reach its member, and for the refutation to come back.
    static final int ROUNDS = 3;

    private final Members members;
    private final Health health;
    private final Consumer<PeerId> repeat;

    /// A timer is void when the state of its member has changed.
    private final Queue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::at));

    private record Timer(PeerId id, Suspect state, int round, long at) {}

    /// @param repeat called after each round but the last, since the refutation may have been lost
    Suspicions(Members members, Health health, Consumer<PeerId> repeat) {
        this.members = members;
        this.health = health;
        this.repeat = repeat;
    }

    void start(PeerId id, Suspect state, long now) {
        schedule(id, state, state.refused() ? ROUNDS : 1, now);
    }

    private void schedule(PeerId id, Suspect state, int round, long now) {
        long timeout = state.refused() ? Probes.REFUSED_NANOS : Probes.TIMEOUT_NANOS;
        timers.add(new Timer(id, state, round, health.deadline(timeout, now)));
    }

    void tick(long now) {
        while (dueAt() <= health.clock(now)) {
            Timer timer = timers.remove();
            if (!members.state(timer.id()).equals(timer.state())) {
                continue;
            }
            if (timer.round() == ROUNDS) {
                members.merge(timer.id(), new Dead(timer.state().beat()), now);
            } else {
                repeat.accept(timer.id());
                schedule(timer.id(), timer.state(), timer.round() + 1, now);
            }
        }
    }

    long dueAt() {
        return timers.isEmpty() ? Long.MAX_VALUE : timers.element().at();
    }
}
