package io.epmesh.gossip.membership;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.membership.PeerState.Suspect;
import io.epmesh.gossip.wire.Message.Ping;
import io.epmesh.gossip.wire.Outbox;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The probes that wait for an answer. Owned by the gossip thread.
///
/// The peer is pinged after each timeout. What the timeout means depends on what the network has
/// reported about the last message:
///
/// ```
/// report        the peer is   consequence                       suspect after
/// connecting    not asked yet   none
/// nothing       slow            none                              20 timeouts
/// unreachable   unreachable     indirect probes, other neighbours  3 timeouts
/// refused       probably dead   indirect probes                    1 short timeout
/// ```
///
/// A slow peer causes no dial, because handshakes would make all answers later still.
final class Probes {
    static final long TIMEOUT_NANOS = 500_000_000L;
    static final long REFUSED_NANOS = 300_000_000L;
    static final int UNREACHABLE_TIMEOUTS = 3;
    private static final int SLOW_TIMEOUTS = 20;
    private static final int HELPERS = 3;

    private final KnownPeers knownPeers;
    private final Neighbours neighbours;
    private final Health health;
    private final Outbox outbox;

    /// Invariant: all of these peers are up.
    private final Map<PeerId, Probe> pending = new LinkedHashMap<>();

    /// The peers whose current incarnation has sent this peer a message.
    private final Set<PeerId> contacts = new HashSet<>();

    /// What the network has reported about a peer's connection, from best to worst.
    enum Link {
        OPEN,
        CONNECTING,
        UNREACHABLE
    }

    private static final class Probe {
        final long startedAt;

        /// Whether the peer counted as reachable when the probe started.
        final boolean wasReachable;

        boolean isRefused;
        long dueAt;
        int timeouts;
        int slowTimeouts;
        int unreachableTimeouts;

        /// The worst report since the last timeout.
        Link link = Link.OPEN;

        Probe(long startedAt, boolean wasReachable, long dueAt) {
            this.startedAt = startedAt;
            this.wasReachable = wasReachable;
            this.dueAt = dueAt;
        }
    }

    Probes(KnownPeers knownPeers, Neighbours neighbours, Health health, Outbox outbox) {
        this.knownPeers = knownPeers;
        this.neighbours = neighbours;
        this.health = health;
        this.outbox = outbox;
    }

    /// Starts to wait for a peer that has just been sent a message.
    void start(PeerId id, long now) {
        boolean isReachable = !neighbours.unreachable().contains(id);
        pending.put(
                id, new Probe(health.clock(now), isReachable, health.deadline(TIMEOUT_NANOS, now)));
    }

    void reset(PeerId id) {
        pending.remove(id);
        contacts.remove(id);
    }

    void report(PeerId id, Link link) {
        Probe probe = pending.get(id);
        if (probe != null && link.compareTo(probe.link) > 0) {
            probe.link = link;
        }
    }

    void refused(PeerId id, long now) {
        Probe before = pending.get(id);
        if (before == null || !before.isRefused) {
            Probe probe = new Probe(health.clock(now), false, health.deadline(REFUSED_NANOS, now));
            probe.isRefused = true;
            probe.timeouts = 1;
            pending.put(id, probe);
            ping(id, id);
            probeIndirectly(id);
        }
    }

    /// Any message of a peer ends its probe.
    void heard(PeerId id) {
        pending.remove(id);
        contacts.add(id);
        neighbours.setUnreachable(id, false);
    }

    boolean isContact(PeerId id) {
        return contacts.contains(id);
    }

    /// Another peer heard the peer at `at`. Returns whether that answers a probe.
    boolean heardIndirectly(PeerId id, long at) {
        Probe probe = pending.get(id);
        if (probe == null || health.clock(at) < probe.startedAt) {
            return false;
        }
        if (probe.isRefused) {
            neighbours.setUnreachable(id, true); // the peer is alive, so a firewall refused
        }
        pending.remove(id);
        return true;
    }

    boolean isPending(PeerId id) {
        return pending.containsKey(id);
    }

    boolean isOverdue(PeerId id) {
        Probe probe = pending.get(id);
        return probe != null && probe.timeouts > 0;
    }

    /// The start time of the latest pending probe that has found a formerly reachable peer
    /// unreachable; `Long.MIN_VALUE` if there is no such probe.
    long failingSince() {
        return pending.values().stream()
                .filter(probe -> probe.wasReachable && probe.unreachableTimeouts > 0)
                .mapToLong(probe -> probe.startedAt)
                .reduce(Long.MIN_VALUE, Math::max);
    }

    /// Whether some peer fails to answer indirect probes too. If the peer was unreachable before
    /// the probe, the same firewall may block the indirect probes, so it counts only after it has
    /// also failed to refute a suspicion.
    boolean isAnyFailingIndirectly() {
        return pending.values().stream()
                .anyMatch(it ->
                        it.unreachableTimeouts > (it.wasReachable ? 1 : UNREACHABLE_TIMEOUTS));
    }

    void tick(long now) {
        pending.forEach((id, probe) -> {
            if (probe.dueAt <= health.clock(now)) {
                timeOut(id, probe, now);
            }
        });
    }

    /// Handles one timeout of a probe. The probe stays pending after its peer becomes a suspect,
    /// because a heartbeat from before the probe may refute the suspicion although the peer is
    /// dead.
    private void timeOut(PeerId id, Probe probe, long now) {
        probe.timeouts++;
        switch (probe.link) {
            case OPEN -> probe.slowTimeouts++;
            case CONNECTING -> {}
            case UNREACHABLE -> probe.unreachableTimeouts++;
        }
        ping(id, id);
        if (probe.isRefused
                || probe.unreachableTimeouts >= UNREACHABLE_TIMEOUTS
                || probe.slowTimeouts >= SLOW_TIMEOUTS) {
            knownPeers.merge(
                    id, new Suspect(knownPeers.state(id).heartbeat(), probe.isRefused), now);
        } else if (probe.link == Link.UNREACHABLE) {
            neighbours.setUnreachable(id, true);
            probeIndirectly(id);
            if (probe.unreachableTimeouts == 1) {
                health.relax(); // an isolated peer gets no round trips that would lower it
            }
        } else if (probe.timeouts == 2) { // the network has had one timeout to report a failure
            health.timedOut();
        }
        probe.link = Link.OPEN;
        probe.dueAt = health.deadline(TIMEOUT_NANOS, now);
    }

    private void probeIndirectly(PeerId target) {
        helpers().forEach(helper -> ping(target, helper));
    }

    /// A few random neighbours without an overdue probe, to carry out indirect probes.
    List<PeerId> helpers() {
        List<PeerId> prompt = neighbours.all().stream().filter(id -> !isOverdue(id)).toList();
        return neighbours.sample(HELPERS, prompt);
    }

    /// Asks `to` for a later heartbeat of `target` than this peer knows.
    void ping(PeerId target, PeerId to) {
        outbox.send(to, new Ping(target, knownPeers.state(target).heartbeat()));
    }

    long dueAt() {
        return pending.values().stream().mapToLong(it -> it.dueAt).min().orElse(Long.MAX_VALUE);
    }
}
