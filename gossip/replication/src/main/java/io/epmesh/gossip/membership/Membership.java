package io.epmesh.gossip.membership;

import static java.util.Objects.requireNonNullElse;

import io.epmesh.base.network.RoundTrip;
import io.epmesh.gossip.Digest;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.MembershipStatistics;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.membership.PeerState.Alive;
import io.epmesh.gossip.membership.PeerState.Dead;
import io.epmesh.gossip.membership.PeerState.Left;
import io.epmesh.gossip.membership.PeerState.Suspect;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.PeerSummary;
import io.epmesh.gossip.wire.Message.Ping;
import io.epmesh.gossip.wire.Message.Probe;
import io.epmesh.gossip.wire.Message.Summary;
import io.epmesh.gossip.wire.Outbox;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// Finds out which peers are running. [ProbeSchedule] picks one, [Probes] waits for its answer,
/// [Broadcast] reports a failure to all, and [Suspicions] gives the peer time to refute it. This
/// class turns messages and time into their inputs. Owned by the gossip thread.
public final class Membership {
    /// The interval between probes in a healthy mesh, which is also the longest interval between
    /// ticks.
    public static final long PERIOD_NANOS = ProbeSchedule.PERIOD_NANOS;

    /// The minimum time from the first probe of an unreachable peer until it is declared dead.
    public static final long DETECTION_NANOS =
            (1 + Probes.UNREACHABLE_TIMEOUTS + Suspicions.ROUNDS) * Probes.TIMEOUT_NANOS;

    /// The time in which a peer probes all its neighbours on the rings.
    private static final long CYCLE_NANOS = 2 * Rings.COUNT * PERIOD_NANOS;

    /// The longest delay of a report, and the minimum interval between ticks, so that several
    /// reports share a message.
    private static final long BATCH_NANOS = 20_000_000L;

    private final KnownPeers knownPeers;
    private final Outbox outbox;
    private final Payload payload;
    private final RandomGenerator random;
    private final Health health;
    private final RoundTripMeter roundTrips;
    private final Neighbours neighbours;
    private final Broadcast broadcast;
    private final Probes probes;
    private final ProbeSchedule schedule;
    private final Suspicions suspicions;

    /// For each peer that this peer probes indirectly, the requesters and their deadlines.
    private final Map<PeerId, Map<PeerId, Long>> requesters = new HashMap<>();

    private Heartbeat heartbeat;
    private long awakeAt;
    private long stalledAt;
    private long enteredAt;
    private long cycleStartedAt;
    private long tickedAt;
    private long informedAt;
    private long suspicionCount;
    private long refutationCount;

    /// Supplies the replication data that is piggybacked on membership messages. This class does
    /// not interpret the data.
    public interface Payload {
        Digest digest();

        /// The summary that reports the state of any peer, this one included; empty for an unknown
        /// id.
        Optional<PeerSummary> peerSummary(PeerId id, long now);
    }

    public Membership(
            KnownPeers knownPeers,
            long incarnation,
            Outbox outbox,
            Payload payload,
            RandomGenerator random,
            long now) {
        this.knownPeers = knownPeers;
        this.outbox = outbox;
        this.payload = payload;
        this.random = random;
        this.health = new Health(now);
        this.roundTrips = new RoundTripMeter(knownPeers);
        this.neighbours = new Neighbours(knownPeers, random);
        this.broadcast = new Broadcast(neighbours, outbox);
        this.probes = new Probes(knownPeers, neighbours, health, outbox);
        this.schedule = new ProbeSchedule(knownPeers, neighbours, probes, health);
        this.suspicions = new Suspicions(knownPeers, health);
        this.heartbeat = new Heartbeat(incarnation, 1);
        this.awakeAt = now;
        this.stalledAt = now - CYCLE_NANOS;
        this.enteredAt = now;
        this.cycleStartedAt = now;
        this.informedAt = now;
        this.tickedAt = now - BATCH_NANOS;
        knownPeers.listen(this::changed);
    }

    public Heartbeat heartbeat() {
        return heartbeat;
    }

    public Neighbours neighbours() {
        return neighbours;
    }

    public RoundTripMeter roundTrips() {
        return roundTrips;
    }

    public Broadcast broadcast() {
        return broadcast;
    }

    public MembershipStatistics statistics() {
        return new MembershipStatistics(health.multiplier(), suspicionCount, refutationCount);
    }

    /// Increments this peer's heartbeat, unless it is later than `known` already. Returns whether
    /// it was incremented.
    private boolean raiseHeartbeatAbove(Heartbeat known) {
        if (heartbeat.isAfter(known)) {
            return false;
        }
        heartbeat = new Heartbeat(heartbeat.incarnation(), heartbeat.number() + 1);
        return true;
    }

    /// Records that the current incarnation of a peer has sent a message.
    public void heard(PeerId id, Heartbeat theirs, long now) {
        knownPeers.heard(id, now);
        knownPeers.merge(id, new Alive(theirs), now);
        probes.heard(id);
        if (knownPeers.state(id) instanceof Dead) {
            probes.ping(id, id); // only a later heartbeat revives a dead peer
        }
    }

    /// Another peer reports on a third one, or on this peer.
    public void reported(PeerId reporter, PeerSummary peerSummary, long now) {
        PeerId id = peerSummary.owner();
        if (id.equals(knownPeers.self())) {
            if (peerSummary.is(Mark.SUSPECTED)) {
                refute(reporter, peerSummary.heartbeat());
            }
            return;
        }
        PeerState known = knownPeers.state(id);
        PeerState report = stateIn(peerSummary, known);
        if (!known.merge(report).equals(known)) {
            knownPeers.heard(id, peerSummary.heardAt(now));
            knownPeers.merge(id, report, now);
            if (report instanceof Alive && probes.heardIndirectly(id, peerSummary.heardAt(now))) {
                requestDigest(reporter, now); // replaces the digest that the probe did not get
            }
        }
        if (report.equals(knownPeers.state(id))) {
            broadcast.agreed(id, reporter);
        } else if (report instanceof Suspect && known.heartbeat().isAfter(report.heartbeat())) {
            broadcast.report(id, reporter);
            if (isUnsure(knownPeers.find(id).orElseThrow(), now)) {
                probe(id, now);
            }
        }
    }

    /// The state that a received summary stands for. A peer that the sender considers dead becomes
    /// only a suspect here, so that it can refute. A summary marked only `UNSURE` proves that the
    /// incarnation exists but not that it is alive, so a dead peer stays dead.
    private static PeerState stateIn(PeerSummary peerSummary, PeerState known) {
        if (peerSummary.is(Mark.SUSPECTED)) {
            return new Suspect(peerSummary.heartbeat(), peerSummary.is(Mark.REFUSED));
        }
        return peerSummary.is(Mark.UNSURE) && !known.isUp()
                ? new Dead(new Heartbeat(peerSummary.heartbeat().incarnation(), 0))
                : new Alive(peerSummary.heartbeat());
    }

    /// Encodes a peer's state as the marks of the summary that is sent to other peers.
    public Set<Mark> marks(KnownPeer knownPeer, long now) {
        return switch (knownPeer.state()) {
            case Alive _ -> isUnsure(knownPeer, now) ? Set.of(Mark.UNSURE) : Set.of();
            case Suspect suspect when suspect.refused() ->
                    Set.of(Mark.SUSPECTED, Mark.UNSURE, Mark.REFUSED);
            case Suspect _, Dead _ -> Set.of(Mark.SUSPECTED, Mark.UNSURE);
            case Left _ -> Set.of(Mark.UNSURE);
        };
    }

    /// Whether this peer cannot confirm that a peer is alive. Either a probe is overdue, or this
    /// peer was paused recently and has not heard the peer since, so it may have missed the peer's
    /// death.
    private boolean isUnsure(KnownPeer knownPeer, long now) {
        boolean isUnheard = knownPeer.heardAt() - stalledAt < 0;
        return probes.isOverdue(knownPeer.id()) || (isUnheard && now - stalledAt < DETECTION_NANOS);
    }

    private void refute(PeerId reporter, Heartbeat suspected) {
        if (raiseHeartbeatAbove(suspected)) {
            refutationCount++;
            broadcast.report(knownPeers.self());
        }
        broadcast.report(knownPeers.self(), reporter);
    }

    /// Answers a ping, or forwards it to its target as an indirect probe.
    public void pinged(PeerId requester, Ping ping, long now) {
        PeerId target = ping.target();
        if (target.equals(knownPeers.self())) {
            raiseHeartbeatAbove(ping.known());
            outbox.send(requester, new Message.Alive());
        } else if (knownPeers.state(target).isUp()) {
            Heartbeat ours = knownPeers.state(target).heartbeat();
            if (ours.isAfter(ping.known())) {
                broadcast.report(target, requester);
            }
            long until = health.deadline(DETECTION_NANOS, now);
            requesters.computeIfAbsent(target, _ -> new TreeMap<>()).put(requester, until);
            outbox.send(target, ours.isAfter(ping.known()) ? new Ping(target, ours) : ping);
        }
    }

    /// Answers a probe, or handles the answer to a probe of this peer.
    public void probed(PeerId sender, Summary summary, long now) {
        Optional<Probe> probe = summary.probe();
        neighbours.setDependent(sender, probe.filter(Probe::relies).isPresent());
        if (summary.answerWanted()) {
            schedule.exchanged(sender, health.clock(now));
            probe.filter(it -> !it.seeks())
                    .ifPresent(it -> roundTrips.reported(sender, it.roundTrip(), now));
            var echo =
                    probe.map(
                            it -> new Probe(it.number(), neighbours.reliesOn(sender), it.seeks()));
            outbox.send(sender, new Summary(false, payload.digest(), echo));
        } else if (probe.isPresent()) {
            long roundTrip = health.clock(now) - probe.get().number();
            health.measured(roundTrip);
            roundTrips.measured(sender, roundTrip, now);
            if (probe.get().seeks()) {
                neighbours.enteredThrough(sender);
                enteredAt = now;
            }
        }
    }

    /// Requests a peer's digest, and suspects the peer if it does not answer.
    public void probe(PeerId id, long now) {
        if (knownPeers.state(id).isUp() && !probes.isPending(id)) {
            schedule.exchanged(id, health.clock(now));
            probes.start(id, now);
            requestDigest(id, now);
        }
    }

    /// Probes a peer whose announced entries do not arrive. If the peer stopped right after it
    /// contacted this peer, no other peer knows it, so no other peer would probe it. The wait is
    /// longer for a peer that is not a neighbour, because probing it needs a new connection.
    public void verify(PeerId id, long now) {
        KnownPeer knownPeer = knownPeers.find(id).orElseThrow();
        long wait = neighbours.all().contains(id) ? Probes.TIMEOUT_NANOS : DETECTION_NANOS;
        if (Math.min(knownPeer.age(now), now - knownPeer.since()) > health.scale(wait)) {
            probe(id, now);
        }
    }

    /// Whether this peer has received a message directly from the peer's current incarnation.
    public boolean isContact(PeerId id) {
        return probes.isContact(id);
    }

    /// Requests a peer's digest, without a timeout.
    public void requestDigest(PeerId id, long now) {
        if (neighbours.all().contains(id)) {
            roundTrips.neighbourProbed(id);
        }
        requestDigest(id, roundTrips.toReport(id), now);
    }

    private void requestDigest(PeerId id, RoundTrip reported, long now) {
        Probe probe = new Probe(health.clock(now), neighbours.reliesOn(id), false, reported);
        outbox.send(id, digestRequest(probe));
    }

    /// Requests a digest at addresses where no peer is up. That finds the mesh, and heals
    /// partitions.
    public void seek(long now) {
        outbox.seek(digestRequest(new Probe(health.clock(now), true, true)));
    }

    private Summary digestRequest(Probe probe) {
        return new Summary(true, payload.digest(), Optional.of(probe));
    }

    /// A message to a peer waits for a connection.
    public void connecting(PeerId id) {
        probes.report(id, Probes.Link.CONNECTING);
    }

    /// Messages to a peer do not reach its host.
    public void unreachable(PeerId id) {
        probes.report(id, Probes.Link.UNREACHABLE);
    }

    /// Handles the end of a connection by probing the peer, but only if it is a neighbour.
    /// Otherwise every peer that had connected briefly for an indirect probe would probe the peer
    /// too.
    public void disconnected(PeerId id, long now) {
        wake(now);
        if (neighbours.all().contains(id)) {
            probe(id, now);
        }
    }

    /// Handles a refused connection, which speeds up the suspicion of a neighbour. It counts only
    /// as a disconnect if this peer has never heard the peer directly, or if an older incarnation
    /// was dialled, such as the original of a cloned host.
    public void refused(PeerId id, long incarnation, long now) {
        wake(now);
        boolean isCurrent = incarnation >= knownPeers.state(id).heartbeat().incarnation();
        if (isCurrent && neighbours.all().contains(id) && probes.isContact(id)) {
            probes.refused(id, now);
        } else {
            disconnected(id, now);
        }
    }

    /// Detects that this process was paused. Call it before each event: a timer that is set before
    /// the pause is detected would fire late by the length of the pause.
    public void wake(long now) {
        if (now - awakeAt > PERIOD_NANOS + 2 * Probes.TIMEOUT_NANOS) {
            health.resumed(awakeAt, now);
            stalledAt = now;
        }
        awakeAt = now;
    }

    /// Runs the timers. `due` is when this should have been called.
    public void tick(long due, long now) {
        wake(now);
        tickedAt = now;
        health.resumed(due, now);
        schedule.next(health.clock(now)).ifPresent(id -> probe(id, now));
        probes.tick(now);
        // A busy mesh looks slow too, and each report costs a connection.
        if (now - informedAt >= PERIOD_NANOS && now - enteredAt >= CYCLE_NANOS) {
            informedAt = now;
            roundTrips.informNext(neighbours.all(), (id, it) -> requestDigest(id, it, now));
        }
        repeat(suspicions.tick(now));
        if (now - enteredAt >= CYCLE_NANOS) {
            neighbours.settled();
        }
        if (now - cycleStartedAt >= CYCLE_NANOS) {
            cycleStartedAt = now;
            knownPeers.reap(now);
            roundTrips.prune();
            neighbours.sample(1, neighbours.unreachable()).forEach(id -> retry(id, now));
        }
        broadcast.flushReports(id -> payload.peerSummary(id, now));
    }

    /// How long until the next [#tick] is due.
    public long nextTickIn(long now) {
        long dueAt = Math.min(schedule.dueAt(), Math.min(probes.dueAt(), suspicions.dueAt()));
        long in = Math.max(dueAt - health.clock(now), tickedAt + BATCH_NANOS - now);
        return Math.clamp(in, 1, broadcast.hasReports() ? BATCH_NANOS : PERIOD_NANOS);
    }

    /// Sends suspicions again to the suspects that are neighbours, and to a few other neighbours,
    /// which answer if they know a refutation. The broadcast of a refutation may be delayed at slow
    /// peers.
    private void repeat(List<PeerId> suspects) {
        suspects.stream()
                .filter(neighbours.all()::contains)
                .forEach(id -> broadcast.report(id, id));
        for (PeerId neighbour : probes.helpers()) {
            suspects.forEach(id -> broadcast.report(id, neighbour));
        }
    }

    /// Tries an unreachable peer again, usually with a digest request that has no timeout. A real
    /// probe also detects the death of a peer that no other peer probes, but may cause a broadcast.
    /// So probes are chosen at random, about one in each cycle in the whole mesh.
    private void retry(PeerId id, long now) {
        if (random.nextInt(knownPeers.rings().size()) == 0) {
            probe(id, now);
        } else {
            requestDigest(id, now);
        }
    }

    /// Starts the timers and reports that a change of a peer's state requires.
    private void changed(PeerId id, PeerState before, long now) {
        PeerState state = knownPeers.state(id);
        boolean isSameIncarnation =
                state.heartbeat().incarnation() == before.heartbeat().incarnation();
        if (!(isSameIncarnation && before.isUp() && state.isUp())) {
            reset(id, before, now);
        }
        if (state instanceof Suspect suspect) {
            suspicionCount += before instanceof Suspect ? 0 : 1;
            suspicions.start(id, suspect, now);
            broadcast.report(id);
        } else if (state instanceof Alive) {
            // A new peer needs no report: the broadcast of its entries carries its heartbeat.
            if (!(before instanceof Alive) && !before.equals(KnownPeers.UNKNOWN)) {
                broadcast.report(id);
            }
            Map<PeerId, Long> waiting = requireNonNullElse(requesters.remove(id), new HashMap<>());
            waiting.values().removeIf(until -> until < health.clock(now));
            for (PeerId requester : waiting.keySet()) {
                broadcast.report(id, requester);
                neighbours.setDependent(id, true); // the requester no longer probes it
            }
        }
    }

    /// Clears a peer's probe and reachability state, which is valid only for one incarnation, and
    /// only while the peer is up.
    private void reset(PeerId id, PeerState before, long now) {
        requesters.remove(id);
        probes.reset(id);
        neighbours.reset(id);
        schedule.reset(id, before, now);
    }
}
