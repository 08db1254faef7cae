package io.epmesh.gossip.membership;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.membership.MemberState.Suspect;
import io.epmesh.gossip.wire.Message.Ping;
import io.epmesh.gossip.wire.Outbox;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The probes that wait for a sign of life. Owned by the gossip thread.
///
/// ```
/// timeouts   0   the member is asked
///            1   it is pinged, now and after each further timeout
///            2   it counts as unreachable, and three neighbours ping it too
///            4   it is suspected
/// ```
///
/// The neighbours come late because each may need a new connection, which costs more than all
/// messages. A refused connection skips to the last round, and shortens it.
final class Probes {
    static final long TIMEOUT_NANOS = 500_000_000L;
    static final long REFUSED_NANOS = 300_000_000L;
    static final int ROUNDS = 4;
    private static final int DIRECT_ROUNDS = 2;
    private static final int WITNESSES = 3;

    private final Members members;
    private final Neighbours neighbours;
    private final Health health;
    private final Outbox outbox;

    /// Invariant: all of these members are up.
    private final Map<PeerId, Pending> pending = new LinkedHashMap<>();

    /// The members whose current run this peer has heard itself, each with its last round trip or
    /// 0. The first timeout of its probe is that much longer.
    private final Map<PeerId, Long> roundTrips = new HashMap<>();

    /// @param wasReachable whether an answer was to be expected
    /// @param round how many timeouts have passed
    private record Pending(
            long since, boolean wasReachable, boolean refused, int round, long due) {}

    Probes(Members members, Neighbours neighbours, Health health, Outbox outbox) {
        this.members = members;
        this.neighbours = neighbours;
        this.health = health;
        this.outbox = outbox;
    }

    /// Starts to wait for a member that has just been asked.
    void start(PeerId id, long now) {
        long clock = health.clock(now);
        boolean isReachable = !neighbours.unreachable().contains(id);
        long far = TIMEOUT_NANOS + roundTrips.getOrDefault(id, 0L);
        long timeout = Math.max(health.scale(TIMEOUT_NANOS), far);
        pending.putIfAbsent(id, new Pending(clock, isReachable, false, 0, clock + timeout));
    }

    void answered(PeerId id, long roundTrip) {
        health.measured(roundTrip);
        roundTrips.replace(id, Math.clamp(roundTrip, 0, 2 * TIMEOUT_NANOS));
    }

    void reset(PeerId id) {
        pending.remove(id);
        roundTrips.remove(id);
    }

    void refused(PeerId id, long now) {
        Pending before = pending.get(id);
        if (before == null || !before.refused()) {
            long due = health.deadline(REFUSED_NANOS, now);
            pending.put(id, new Pending(health.clock(now), false, true, ROUNDS - 1, due));
            ping(id, id);
            askWitnesses(id);
        }
    }

    /// Any message of a member ends its probe.
    void heard(PeerId id) {
        pending.remove(id);
        roundTrips.putIfAbsent(id, 0L);
        neighbours.setUnreachable(id, false);
    }

    boolean isContact(PeerId id) {
        return roundTrips.containsKey(id);
    }

    /// Another peer heard the member at `at`. Returns whether that answers a probe.
    boolean witnessed(PeerId id, long at) {
        Pending probe = pending.get(id);
        if (probe == null || health.clock(at) < probe.since()) {
            return false;
        }
        if (probe.refused()) {
            neighbours.setUnreachable(id, true); // a packet filter refuses
        }
        pending.remove(id);
        return true;
    }

    boolean isPending(PeerId id) {
        return pending.containsKey(id);
    }

    boolean isOverdue(PeerId id) {
        Pending probe = pending.get(id);
        return probe != null && probe.round() > 0;
    }

    /// When the last probe started that has failed unexpectedly; `Long.MIN_VALUE` without one.
    long failingSince() {
        return pending.values().stream()
                .filter(probe -> probe.wasReachable() && probe.round() >= DIRECT_ROUNDS)
                .mapToLong(Pending::since)
                .reduce(Long.MIN_VALUE, Math::max);
    }

    /// Whether a member seems lost: its witnesses do not hear it either. Those of an unreachable
    /// member may be behind the same firewall, so it must also have failed to refute a suspicion.
    boolean isAnyLost() {
        return pending.values().stream()
                .anyMatch(it -> it.round() > (it.wasReachable() ? DIRECT_ROUNDS : ROUNDS));
    }

    void tick(long now) {
        pending.replaceAll((id, it) -> it.due() > health.clock(now) ? it : timeOut(id, it, now));
    }

    /// A probe outlasts its suspicion, which a beat from before the probe may refute.
    private Pending timeOut(PeerId id, Pending probe, long now) {
        int round = probe.round() + 1;
        ping(id, id);
        if (round >= ROUNDS) {
            members.merge(id, new Suspect(members.state(id).beat(), probe.refused()), now);
        } else if (round >= DIRECT_ROUNDS) {
            neighbours.setUnreachable(id, true);
            askWitnesses(id);
        }
        long due = health.deadline(TIMEOUT_NANOS, now);
        return new Pending(probe.since(), probe.wasReachable(), probe.refused(), round, due);
    }

    private void askWitnesses(PeerId target) {
        List<PeerId> prompt = neighbours.all().stream().filter(id -> !isOverdue(id)).toList();
        neighbours.sample(WITNESSES, prompt).forEach(witness -> ping(target, witness));
    }

    /// Asks `to` for a later beat of `target` than this peer knows.
    void ping(PeerId target, PeerId to) {
        outbox.send(to, new Ping(target, members.state(target).beat()));
    }

    long dueAt() {
        return pending.values().stream().mapToLong(Pending::due).min().orElse(Long.MAX_VALUE);
    }
}
