package io.epmesh.gossip.entries;

import io.epmesh.gossip.Beat;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.entries.Contact.Cause;
import io.epmesh.gossip.wire.Message.Alive;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.OwnerLine;
import io.epmesh.gossip.wire.Message.Ping;
import io.epmesh.gossip.wire.Message.Witness;
import io.epmesh.gossip.wire.Outbox;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Finds out which peers are running. Each peer asks its [Neighbours] one after the other, whatever
/// the size of the mesh. It expects nothing from other peers, so their silence means nothing.
///
/// ```
/// every ASK            the neighbour is asked, by a Summary, that was in touch longest ago
/// no answer in ANSWER  doubted: it is asked every PING, and every WITNESS by others too
/// in doubt for SILENCE accused: all peers hear of it, and its neighbours ask it too
/// ACCUSED later        gone, unless there was a beat after the one that it is accused of
/// refused              its host says that the process has ended: gone after REFUSAL of doubt
/// ```
///
/// The indirect probe is that of SWIM (Das, Gupta, Motivala; 2002). What is known of an owner is
/// its last beat, and whether it was gone after it. The higher of two counts, on every peer. So
/// only the owner can refute an accusation, by a later beat. Owned by the gossip thread.
public final class Liveness {
    /// Most of what a peer costs at rest are these questions.
    public static final long ASK_NANOS = 1_500_000_000L;

    /// How often peers of version 1 expect a beat.
    static final long BEAT_NANOS = 500_000_000L;

    /// Longer than a busy machine takes.
    static final long ANSWER_NANOS = 500_000_000L;

    /// Eight rounds of questions, including those of other peers.
    static final long SILENCE_NANOS = 2_000_000_000L;

    /// Time for an accusation to reach all peers, and for the answer to come back.
    static final long ACCUSED_NANOS = 800_000_000L;

    /// A refused connection means that a process ended or a packet filter is in the way; a few
    /// probes decide, and the peers that hear of it wait as long once more. A closed connection
    /// means too little for such a short time.
    static final long REFUSAL_NANOS = 300_000_000L;

    /// From the last message until a peer counts as gone.
    public static final long SILENT_NANOS = ANSWER_NANOS + SILENCE_NANOS + ACCUSED_NANOS;

    static final long PING_NANOS = 250_000_000L;

    /// While neighbours are in doubt, the others are asked quickly: a part of the mesh may be
    /// unreachable. If most are in doubt, all peers are asked, since this one may be cut off. An
    /// even shorter pause would overload a busy machine.
    private static final long HURRY_NANOS = 100_000_000L;

    /// How soon to act when peers differ.
    public static final long TICK_NANOS = 50_000_000L;

    /// A peer that did nothing for this long, not even tick, stood still. At rest it may pause for
    /// [#ASK_NANOS].
    public static final long STALL_NANOS = ASK_NANOS + 1_000_000_000L;

    /// A tick that is later than this was held up.
    private static final long LATE_NANOS = 100_000_000L;

    private static final int WITNESSES = 3;

    /// How often others are asked for a silent peer, and how long it has before. Each may need two
    /// new connections for that, which cost more than everything else.
    static final long WITNESS_NANOS = 500_000_000L;

    /// If more are in doubt, each is asked less often. They may all be slow because they share a
    /// machine or a link, and questions would make it worse.
    private static final int ASKED_OFTEN = 4;

    private static final int ASKING = 1_024;

    private final PeerId self;
    private final Owners owners;
    private final Neighbours neighbours;
    private final Outbox outbox;
    private final RandomGenerator random;

    /// By target: who asked for a beat of it, and until when the answer is of use.
    private final Map<PeerId, Map<PeerId, Long>> asking = new HashMap<>();

    private final Rumours rumours;

    /// Owners that were asked or doubted, and perhaps some that have answered since.
    private final Set<Owner> watched = new LinkedHashSet<>();

    private final GonePeers gone;
    private final long incarnation;
    private long beat = 1;

    /// The last beat that all peers were told.
    private Beat refutation = Beat.NONE;

    private long beatAt;
    private long askedAt;
    private long awakeAt;

    /// Multiplies the pause between two questions to a peer in doubt.
    private long pauseFactor = 1;

    private final Patience patience = new Patience();

    public Liveness(
            Owners owners, Neighbours neighbours, Outbox outbox, RandomGenerator random, long now) {
        this.self = owners.self();
        this.owners = owners;
        this.neighbours = neighbours;
        this.outbox = outbox;
        this.random = random;
        this.rumours = new Rumours(neighbours, outbox);
        this.incarnation = owners.own().stamp().incarnation();
        this.beatAt = now - BEAT_NANOS;
        this.askedAt = now - ASK_NANOS;
        this.gone = new GonePeers(owners, random, now);
        this.awakeAt = now;
    }

    public Beat beat() {
        return new Beat(incarnation, beat);
    }

    /// An owner has sent a message.
    public void heard(Owner owner, Beat heard, long now) {
        if (owner.contact().isWaitedFor()) {
            patience.answered(now - owner.contact().askedAt());
        }
        owner.contact().heard(now);
        owner.runs(now);
        if (!advance(owner, heard, now, now) && owner.isEnded()) {
            ping(owner, PING_NANOS, now); // only a later beat brings it back
        }
    }

    /// Applies what another peer says about an owner.
    public void told(PeerId teller, Owner owner, OwnerLine line, long at, long now) {
        if (line.is(Mark.GONE)) {
            accused(teller, owner, line, now);
        } else if (!line.is(Mark.DOUBTED)) {
            advance(owner, line.beat(), at, now);
        } else if (!owner.isLiving() && owner.distrust(line.beat())) {
            owner.runs(at);
            owners.heardButOrphaned(owner);
        }
        rumours.heard(teller, line, now);
    }

    private boolean advance(Owner owner, Beat heard, long at, long now) {
        if (!owner.hear(heard)) {
            return false;
        }
        owner.runs(at);
        // An accusation by others was about an older beat, and an own doubt is about its silence.
        boolean isRefuted = owner.contact().isDoubtedFor(Cause.ACCUSATION);
        boolean wasAccused = owner.contact().absolve(isRefuted ? now : at);
        boolean revived = owners.revive(owner);
        if (wasAccused || revived || owner.contact().isAccused()) {
            rumours.add(owner.id()); // also an accusation: peers that know this beat ignored it
        } else {
            owners.heardButOrphaned(owner);
        }
        Map<PeerId, Long> askers = asking.remove(owner.id());
        if (askers != null) {
            askers.forEach((asker, until) -> {
                if (until - now > 0) {
                    outbox.send(asker, new Witness(List.of(owner.line(now))));
                }
            });
        }
        return true;
    }

    /// Another peer says that an owner was gone after the beat of `line`.
    private void accused(PeerId teller, Owner owner, OwnerLine line, long now) {
        Beat last = line.beat();
        if (owner.beat().isAfter(last)) {
            outbox.send(teller, new Witness(List.of(owner.line(now)))); // that is over
            if (owner.silentNanos(now) > STALL_NANOS) {
                verify(owner, now); // or this peer slept through its end
            }
        } else if (!owner.isLiving()) {
            if (owner.end(last)) {
                owners.heardButOrphaned(owner);
            }
        } else {
            owner.hear(last); // or it would revive the owner when it arrives later
            if (!owner.contact().isAccused()) {
                long nanos = ACCUSED_NANOS;
                if (line.is(Mark.REFUSED)) {
                    owner.refuse();
                    nanos = REFUSAL_NANOS;
                }
                doubt(owner, Cause.ACCUSATION, patience.extend(nanos), now);
                rumours.add(owner.id());
                if (neighbours.own().contains(owner.id())) {
                    ping(owner, 0, now);
                }
            }
        }
    }

    /// Another peer says that this one was gone after `last`. A later beat may exist, but few have
    /// heard it. So all are told, unless that has happened.
    public void accusedSelf(Beat last) {
        if (!refutation.isAfter(last)) {
            beat += beat().isAfter(last) ? 0 : 1;
            refutation = beat();
            rumours.add(self);
        }
    }

    /// Answers a ping, or forwards it to its target.
    public void pinged(PeerId asker, Ping ping, long now) {
        if (ping.target().equals(self)) {
            beat += beat().isAfter(ping.known()) ? 0 : 1;
            outbox.send(asker, new Alive());
            return;
        }
        Optional<Owner> later =
                owners.find(ping.target()).filter(owner -> owner.beat().isAfter(ping.known()));
        later.ifPresent(owner -> outbox.send(asker, new Witness(List.of(owner.line(now)))));
        if (asking.size() < ASKING) {
            asking.computeIfAbsent(ping.target(), _ -> new HashMap<>())
                    .put(asker, now + SILENT_NANOS);
            Beat known = later.map(Owner::beat).orElse(ping.known());
            outbox.send(ping.target(), new Ping(ping.target(), known));
        }
    }

    /// A connection to or from `peer` has ended.
    public void missed(PeerId peer, long now) {
        owners.find(peer).ifPresent(owner -> verify(owner, now));
    }

    private void verify(Owner owner, long now) {
        if (owner.isLiving()) {
            ask(owner, now);
            ping(owner, PING_NANOS, now);
        }
    }

    /// The network has evidence that `peer` is gone. Its neighbours see to it. This one may have
    /// tried only because one of them asked, and if it asked others too, all peers would try.
    public void refused(PeerId peer, long now) {
        owners.find(peer)
                .filter(Owner::isLiving)
                .filter(owner -> neighbours.own().contains(peer))
                .filter(owner -> !owner.contact().isDoubtedFor(Cause.REFUSAL))
                .ifPresent(owner -> {
                    doubt(owner, Cause.REFUSAL, REFUSAL_NANOS, now);
                    probe(owner, now);
                });
    }

    /// This peer does something. After a stall it blames no other peer for what it missed.
    public void wake(long now) {
        long stood = now - awakeAt;
        awakeAt = now;
        if (stood > STALL_NANOS) {
            owners.living().forEach(owner -> owner.contact().forgive(stood, now));
        }
    }

    /// The next tick is late. If this peer was held up, late answers say little about others, and
    /// many peers on the same machine would take all of it for questions. So that time does not
    /// count, and others find out who is gone. The idea is that of Lifeguard (Dadgar, Phillips,
    /// Currey; 2017).
    public void late(long nanos, long now) {
        if (nanos > LATE_NANOS) {
            patience.answered(nanos);
            askedAt += Math.min(nanos, now - askedAt);
            owners.living().forEach(owner -> owner.contact().postpone(nanos, now));
        }
    }

    public void tick(long now) {
        wake(now);
        watched.removeIf(owner -> !owner.isLiving() || owner.contact().isCalm());
        long doubted = watched.stream().filter(it -> it.contact().isDoubted()).count();
        pauseFactor = Math.max(1, doubted / ASKED_OFTEN);
        asking.values().removeIf(askers -> expire(askers, now));
        watched.forEach(owner -> check(owner, now));
        gone.due(now).ifPresent(owner -> ping(owner, 0, now));
        rumours.spread(id -> line(id, now), now);
    }

    /// Peers of version 1, if a beat is due: they expect one from every peer.
    public List<Owner> awaitingBeat(long now) {
        if (now - beatAt < BEAT_NANOS) {
            return List.of();
        }
        beatAt = now;
        beat += owners.old().isEmpty() ? 0 : 1;
        return owners.old();
    }

    /// How long until the next [#tick] is due.
    public long nextTickIn(long now) {
        if (!rumours.isEmpty()) {
            return Rumours.WAIT_NANOS;
        }
        long next = Math.min(askedAt + askPause() - now, gone.dueIn(now));
        if (!owners.old().isEmpty()) {
            next = Math.min(next, beatAt + BEAT_NANOS - now);
        }
        for (Owner owner : watched) {
            Contact contact = owner.contact();
            if (owner.isLiving() && contact.isDoubted()) {
                next = Math.min(next, checkIn(owner, now));
            }
            if (owner.isLiving() && contact.isWaitedFor()) {
                next = Math.min(next, contact.askedAt() + patience.extend(ANSWER_NANOS) - now);
            }
        }
        return Math.max(1, next);
    }

    /// How long until something is due for an owner in doubt.
    private long checkIn(Owner owner, long now) {
        Contact contact = owner.contact();
        long left = contact.leftNanos(now);
        if (isLeftToOthers(owner)) {
            return left;
        }
        long next = Math.min(left, contact.pingedAt() + pause(owner) - now);
        boolean accusesLater = contact.isDoubtedFor(Cause.SILENCE) && !contact.isAccused();
        return accusesLater ? Math.min(next, left - patience.extend(ACCUSED_NANOS)) : next;
    }

    /// Whether an accusation is all that is known, and other peers ask the accused.
    private boolean isLeftToOthers(Owner owner) {
        return owner.contact().isDoubtedFor(Cause.ACCUSATION)
                && !neighbours.own().contains(owner.id());
    }

    private List<Owner> neighbours() {
        return neighbours.own().stream().flatMap(id -> owners.find(id).stream()).toList();
    }

    /// Starts to wait for an answer of an owner.
    void ask(Owner owner, long now) {
        owner.contact().ask(now);
        watched.add(owner);
    }

    private void doubt(Owner owner, Cause cause, long nanos, long now) {
        owner.contact().doubt(cause, nanos, now);
        watched.add(owner);
    }

    private void check(Owner owner, long now) {
        Contact contact = owner.contact();
        if (!contact.isDoubted() && contact.isOverdue(patience.extend(ANSWER_NANOS), now)) {
            doubt(owner, Cause.SILENCE, SILENCE_NANOS + patience.extend(ACCUSED_NANOS), now);
        }
        if (!contact.isDoubted()) {
            return;
        }
        if (contact.leftNanos(now) <= 0) {
            owners.orphan(owner, now);
            rumours.add(owner.id());
        } else if (contact.isDoubtedFor(Cause.SILENCE)
                && !contact.isAccused()
                && contact.leftNanos(now) <= patience.extend(ACCUSED_NANOS)) {
            contact.accuse();
            rumours.add(owner.id());
        } else if (!contact.isDoubtedFor(Cause.ACCUSATION)) {
            probe(owner, now);
        } else if (!isLeftToOthers(owner)) {
            ping(owner, pause(owner), now);
        }
    }

    private void probe(Owner owner, long now) {
        ping(owner, pause(owner), now);
        if (owner.contact().mayAskOthers(now, pauseFactor * WITNESS_NANOS)) {
            Ping ping = new Ping(owner.id(), owner.beat());
            witnesses(owner).forEach(witness -> outbox.send(witness, ping));
        }
    }

    /// Between two pings to an owner in doubt.
    private long pause(Owner owner) {
        boolean refused = owner.contact().isDoubtedFor(Cause.REFUSAL);
        return pauseFactor * (refused ? REFUSAL_NANOS / 3 : patience.extend(PING_NANOS));
    }

    /// Some neighbours, since connections to them are open.
    private List<PeerId> witnesses(Owner of) {
        if (patience.isTried()) {
            return List.of();
        }
        List<PeerId> others = new ArrayList<>(neighbours.own());
        others.remove(of.id());
        while (others.size() > WITNESSES) {
            others.remove(random.nextInt(others.size()));
        }
        return others;
    }

    private boolean ping(Owner owner, long pause, long now) {
        boolean may = owner.contact().mayPing(now, pause);
        if (may) {
            outbox.send(owner.id(), new Ping(owner.id(), owner.beat()));
        }
        return may;
    }

    /// The neighbour to ask now, if it is time. While some are in doubt, others are asked sooner,
    /// and all peers if most neighbours are.
    ///
    /// It is the one whose last question to this peer, or this peer's to it, is the oldest. So a
    /// peer that vanishes is soon due for one of its neighbours, however many they are.
    public Optional<PeerId> due(long now) {
        if (now - askedAt < askPause()) {
            return Optional.empty();
        }
        askedAt = now;
        List<Owner> some = neighbours();
        Optional<PeerId> next =
                (isCutOff(some) ? owners.living() : some)
                        .stream()
                                .filter(owner -> !owner.contact().isDoubted())
                                .filter(owner -> !owner.contact().isWaitedFor())
                                .min(
                                        Comparator.comparingLong(
                                                owner -> owner.contact().questionAt() - now))
                                .map(Owner::id);
        next.flatMap(owners::find).ifPresent(owner -> ask(owner, now));
        return next;
    }

    /// Looks only at the few that are watched, since each message leads here.
    private long askPause() {
        boolean hurries =
                !patience.isTried()
                        && watched.stream()
                                .filter(owner -> owner.contact().isDoubted())
                                .anyMatch(owner -> neighbours.own().contains(owner.id()));
        return hurries ? patience.extend(HURRY_NANOS) : ASK_NANOS;
    }

    /// Whether most neighbours are in doubt.
    private static boolean isCutOff(List<Owner> neighbours) {
        long doubted = neighbours.stream().filter(it -> it.contact().isDoubted()).count();
        return 2 * doubted > neighbours.size();
    }

    private Stream<OwnerLine> line(PeerId id, long now) {
        return id.equals(self)
                ? Stream.of(owners.ownLine(beat()))
                : owners.find(id).map(owner -> owner.line(now)).stream();
    }

    private static boolean expire(Map<PeerId, Long> askers, long now) {
        askers.values().removeIf(until -> until - now <= 0);
        return askers.isEmpty();
    }
}
