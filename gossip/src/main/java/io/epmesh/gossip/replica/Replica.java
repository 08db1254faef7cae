package io.epmesh.gossip.replica;

import io.epmesh.gossip.Beat;
import io.epmesh.gossip.Bytes;
import io.epmesh.gossip.Digest;
import io.epmesh.gossip.Finding;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Stamp;
import io.epmesh.gossip.Vitals;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.gossip.entries.Flood;
import io.epmesh.gossip.entries.Liveness;
import io.epmesh.gossip.entries.Neighbours;
import io.epmesh.gossip.entries.OwnEntries;
import io.epmesh.gossip.entries.Owner;
import io.epmesh.gossip.entries.Owners;
import io.epmesh.gossip.entries.Publisher;
import io.epmesh.gossip.mappings.MappingReplica;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.mappings.Writes;
import io.epmesh.gossip.wire.MalformedMessageException;
import io.epmesh.gossip.wire.MappingWrite;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.Alive;
import io.epmesh.gossip.wire.Message.Bundle;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.Judgement;
import io.epmesh.gossip.wire.Message.MappingWrites;
import io.epmesh.gossip.wire.Message.MappingsPull;
import io.epmesh.gossip.wire.Message.MappingsState;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.News;
import io.epmesh.gossip.wire.Message.OwnerDelta;
import io.epmesh.gossip.wire.Message.OwnerLine;
import io.epmesh.gossip.wire.Message.OwnerState;
import io.epmesh.gossip.wire.Message.OwnersPull;
import io.epmesh.gossip.wire.Message.Part;
import io.epmesh.gossip.wire.Message.Ping;
import io.epmesh.gossip.wire.Message.Summary;
import io.epmesh.gossip.wire.Message.Unknown;
import io.epmesh.gossip.wire.Message.Witness;
import io.epmesh.gossip.wire.MessageCodec;
import io.epmesh.gossip.wire.MessageCodec.Envelope;
import io.epmesh.gossip.wire.Outbox;
import io.epmesh.gossip.wire.Parts;
import io.epmesh.gossip.wire.Verdict;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.pcollections.PMap;

/// The replication protocol of one peer, without I/O, clock, randomness or threads. Events go in
/// through the methods; [#ready] returns what is to be done.
///
/// All times are nanoseconds of one monotonic clock. Owned by one thread.
public final class Replica {
    private final PeerId self;
    private final OwnEntries own;
    private final Publisher publisher;
    private final Owners owners;
    private final Parts parts = new Parts();
    private final Outbox outbox;
    private final Flood flood;
    private final Liveness liveness;
    private final MappingReplica mappings;
    private final AntiEntropy antiEntropy;
    private final Survey survey;
    private final Writes writes;
    private final Counters counters = new Counters();
    private boolean foreignSelf;

    /// Creates a peer that knows no others yet.
    ///
    /// @param self its id
    /// @param incarnation higher than any that this id ever had
    /// @param restored the journal's mappings
    /// @param random chooses peers to talk to, and the writer id; must be secure outside of tests
    public Replica(
            PeerId self, long incarnation, Mappings restored, RandomGenerator random, long now) {
        this(new Owners(self, incarnation), restored, random, now, () -> new Vitals(0, 0, 0));
    }

    /// The same with vitals for peers that ask.
    ///
    /// @param vitals this peer's current vitals
    public Replica(
            Owners owners,
            Mappings restored,
            RandomGenerator random,
            long now,
            Supplier<Vitals> vitals) {
        this.self = owners.self();
        this.own = owners.own();
        this.publisher = owners.publisher();
        this.owners = owners;
        this.outbox = new Outbox(parts, this::header, owners::takesBundles);
        Neighbours neighbours = new Neighbours(self, owners);
        this.flood = new Flood(self, owners, neighbours, outbox);
        this.liveness = new Liveness(owners, neighbours, outbox, random, now);
        this.mappings = new MappingReplica(restored, publisher.mappingsChanged());
        this.antiEntropy =
                new AntiEntropy(
                        self, own, owners, mappings, liveness, neighbours, outbox, random, now);
        this.survey = new Survey(self, owners, neighbours, mappings, antiEntropy, outbox, vitals);
        this.writes = new Writes(random);
        publisher.mappingsChanged().addAll(restored.byKey().keySet());
        publisher.ownerChanged(own.view(self));
    }

    /// {@return what to do now; nothing is returned twice}
    public Ready ready() {
        flood.flush();
        Optional<Writes.Batch> batch = writes.stage(mappings.now());
        return new Ready(
                batch,
                mappings.drainTaken(),
                outbox.drain(),
                writes.drainAnswers(),
                publisher.publish(mappings.now().byKey()),
                foreignSelf);
    }

    /// Replaces this peer's own entries.
    public void own(PMap<Key, Bytes> entries) {
        own.update(entries)
                .ifPresent(delta -> {
                    Set<Key> changed = new HashSet<>(delta.puts().keySet());
                    changed.addAll(delta.removed());
                    publisher.entriesChanged(own.view(self), changed);
                    flood.begin(delta);
                });
    }

    /// Ends this peer's incarnation. Only [#ready] may be called after it.
    public void leave() {
        Set<Key> gone = Set.copyOf(own.entries().keySet());
        own.leave();
        publisher.entriesChanged(own.view(self), gone);
        flood.begin(owners.ownState(liveness.beat()));
    }

    /// Writes mappings. The answer comes when they are durable.
    public void write(Writes.Request request) {
        writes.submit(request);
    }

    /// A batch of [#ready] was synced to disk.
    public void durable(long batch) {
        List<MappingWrite> done = writes.durable(batch);
        mappings.apply(done);
        flood.begin(new MappingWrites(done));
    }

    /// A batch of [#ready] did not reach the disk, and will not.
    public void refused(long batch, String reason) {
        writes.refused(batch, reason);
    }

    /// Refuses waiting writes, since this peer stops and takes no further batch to disk.
    ///
    /// @return the answers to writes that are in no batch
    public List<Writes.Answer> refuseWaiting(String reason) {
        writes.refuseWaiting(reason);
        return writes.drainAnswers();
    }

    /// A batch of [#ready] may not have reached the disk.
    public void failed(long batch, String reason) {
        writes.failed(batch, reason);
    }

    /// Removes a remote owner's entries from the mesh, unless it is living.
    public WriteOutcome forget(PeerId peer, long now) {
        Optional<Owner> known = owners.find(peer);
        if (known.isEmpty()) {
            return new WriteOutcome.Refused("peer %s is not known here".formatted(peer));
        }
        Owner owner = known.get();
        if (owner.isLiving()) {
            return new WriteOutcome.Refused(
                    "peer %s is running. To remove it, run 'epmesh leave' on its host"
                            .formatted(peer));
        }
        if (owner.isOrphaned()) {
            owners.forget(owner);
            flood.begin(Owners.state(owner, now));
        }
        return new WriteOutcome.Done();
    }

    /// Publishes findings about an orphaned owner's entries at `seen`.
    ///
    /// @param seen its last beat in the snapshot that was used
    /// @param findings for each entry that was checked
    public void judge(PeerId peer, Beat seen, PMap<Key, Finding> findings) {
        owners.find(peer)
                .filter(owner -> owner.isOrphaned() && owner.beat().equals(seen))
                .ifPresent(owner -> {
                    Verdict last = owner.verdict();
                    if (last.at().equals(seen) && last.findings().equals(findings)) {
                        return; // nothing new
                    }
                    // No other run of this peer, nor of a clone, uses that number.
                    long round = Math.max(last.round() + 1, own.stamp().incarnation());
                    Verdict verdict = new Verdict(seen, round, self, findings);
                    if (owners.judge(owner, verdict)) {
                        flood.begin(new Judgement(peer, owner.stamp(), verdict));
                    }
                });
    }

    /// A peer looks for the mesh by other means than gossip, as peers of version 1 do.
    public void asked(PeerId peer) {
        if (owners.find(peer).filter(Owner::isLiving).isEmpty()) {
            antiEntropy.greet(peer);
        }
    }

    /// The network listens, for the first time or at a new address. What this peer sent just before
    /// is lost.
    public void listens() {
        antiEntropy.stir();
    }

    /// A connection to or from a peer has ended, or could not be opened.
    public void missed(PeerId peer, long now) {
        liveness.missed(peer, now);
    }

    /// The network has evidence that the process of a peer has ended.
    public void suspected(PeerId peer, long now) {
        liveness.refused(peer, now);
    }

    /// {@return the survey of other peers}
    public Survey survey() {
        return survey;
    }

    /// When each of the others was last known to be running.
    public Map<PeerId, Long> heardAt(long now) {
        return owners.heardAt(now);
    }

    /// {@return the digest of all replicated state}
    public Digest digest() {
        return antiEntropy.digest();
    }

    /// Whether every batch of [#ready] has been reported.
    public boolean isSettled() {
        return !writes.hasBatchInFlight();
    }

    /// {@return the current mappings}
    public Mappings mappings() {
        return mappings.now();
    }

    /// {@return how many messages could not be read}
    public long malformedCount() {
        return counters.malformedCount();
    }

    /// {@return how many messages had types of a newer version}
    public long unknownCount() {
        return counters.unknownCount();
    }

    /// Time has passed: as much as [#nextTickIn] returned, unless this peer was held up.
    ///
    /// @param due when this should have been called
    public void tick(long due, long now) {
        liveness.late(now - due, now);
        liveness.tick(now);
        parts.expire(now);
        antiEntropy.tick(now);
    }

    /// How long until the next [#tick] is due, if nothing else happens.
    public long nextTickIn(long now) {
        return Math.min(antiEntropy.nextTickIn(now), liveness.nextTickIn(now));
    }

    /// A message has arrived.
    public void received(byte[] bytes, long now) {
        liveness.wake(now);
        try {
            Envelope envelope = MessageCodec.decode(bytes);
            if (envelope.message() instanceof Part part) {
                hear(envelope.header(), now);
                Optional<byte[]> whole = parts.collect(envelope.header(), part, now);
                if (whole.isPresent()) {
                    take(MessageCodec.decode(whole.get()), now);
                }
            } else {
                take(envelope, now);
            }
        } catch (MalformedMessageException e) {
            counters.malformed(e);
        }
    }

    private void take(Envelope envelope, long now) throws MalformedMessageException {
        Header header = envelope.header();
        PeerId sender = header.sender();
        hear(header, now);
        if (sender.equals(self)) {
            return; // an echo, or another peer with the same id
        }
        take(header, envelope.message(), now);
        owners.find(sender)
                .filter(Owner::isBehind) // still, after what it has just sent
                .ifPresent(owner -> antiEntropy.pull(owner, now));
    }

    private void take(Header header, Message message, long now) throws MalformedMessageException {
        PeerId sender = header.sender();
        switch (message) {
            case Alive _ -> {}
            case Ping ping -> liveness.pinged(sender, ping, now);
            case Witness witness -> witness.lines().forEach(line -> learn(header, line, now));
            case Summary summary -> {
                if (summary.answerWanted() && summary.question().isEmpty()) {
                    owners.find(sender).ifPresent(owner -> owner.contact().questioned(now));
                }
                survey.heard(sender, summary, now);
                antiEntropy.compare(sender, summary, now);
            }
            case OwnersPull pull -> {
                survey.heard(sender, pull, now);
                pull.lines().forEach(line -> hearOf(header, line, now));
                antiEntropy.answer(header, pull, now);
            }
            case OwnerDelta delta -> news(header, new News(sender, delta), now);
            case OwnerState state -> ownerState(header, state, now);
            case Judgement judgement -> judgement(judgement);
            case MappingWrites taken -> mappingWrites(sender, taken, now);
            case MappingsPull pull -> {
                survey.heard(sender, pull);
                antiEntropy.answer(header, pull, now);
            }
            case MappingsState state -> {
                if (state.asker() == own.stamp().incarnation() && mappings.merge(state.writers())) {
                    antiEntropy.stir();
                }
            }
            case News news -> news(header, news, now);
            case Bundle bundle -> {
                for (Message each : bundle.messages()) {
                    take(header, each, now);
                }
            }
            case Part _ -> throw new MalformedMessageException("a part within parts");
            case Unknown unknown -> counters.unknown(unknown.type());
        }
    }

    /// Applies news, and forwards it if this peer did not know it.
    private void news(Header header, News news, long now) {
        if (news.origin().equals(self)) {
            return;
        }
        boolean isNew =
                switch (news.news()) {
                    case OwnerDelta delta -> ownerDelta(header.sender(), news.origin(), delta, now);
                    case OwnerState state -> {
                        hearOf(header, state.line(), now);
                        yield owners.find(state.line().owner())
                                .filter(owner -> owners.take(owner, state))
                                .isPresent();
                    }
                    case MappingWrites writes -> mappingWrites(header.sender(), writes, now);
                    case Judgement judgement -> judgement(judgement);
                    default -> false; // from a later version
                };
        flood.arrived(news, header.sender(), isNew);
    }

    private boolean mappingWrites(PeerId sender, MappingWrites taken, long now) {
        long before = mappings.now().fingerprint();
        if (mappings.take(taken.writes())) {
            antiEntropy.pullMappings(sender, now);
        }
        return mappings.now().fingerprint() != before;
    }

    private void hear(Header header, long now) {
        if (header.sender().equals(self)) {
            checkSelf(header.stamp(), header.beat());
            return;
        }
        owners.meet(header.sender(), now, now)
                .ifPresent(owner -> {
                    owners.announce(owner, header.stamp());
                    if (!owner.beat().isAfter(header.beat())) {
                        owners.speaks(owner, header.speaks());
                    }
                    boolean wasLiving = owner.isLiving();
                    liveness.heard(owner, header.beat(), now);
                    if (!wasLiving && owner.isLiving()) {
                        antiEntropy.greet(owner.id()); // it may have been in another partition
                    }
                });
    }

    /// Applies what `teller` says about an owner, and asks for entries that it has and this peer
    /// has not.
    private void learn(Header teller, OwnerLine line, long now) {
        hearOf(teller, line, now);
        owners.find(line.owner())
                .filter(owner -> owner.isBehind() && line.stamp().isAfter(owner.stamp()))
                .ifPresent(owner -> antiEntropy.pull(owner, teller.sender(), now));
    }

    /// Applies what `teller` says about an owner, except that it has newer entries.
    private void hearOf(Header teller, OwnerLine line, long now) {
        if (line.owner().equals(self)) {
            checkSelf(line.announced(), line.beat());
            checkSelf(line.stamp(), line.beat());
            if (line.is(Mark.GONE)) {
                liveness.accusedSelf(line.beat());
            }
            return;
        }
        long at = now - line.ageMillis() * 1_000_000;
        OwnerLine said = teller.isOld() ? line.saidByTheOld() : line;
        boolean isThere = !said.is(Mark.GONE) && !said.is(Mark.DOUBTED);
        owners.meet(line.owner(), isThere ? now : at, now)
                .ifPresent(owner -> {
                    owners.announce(owner, line.announced());
                    if (!teller.isOld() && line.beat().isAfter(owner.beat())) {
                        owners.speaks(owner, line.is(Mark.OLD) ? 1 : MessageCodec.VERSION);
                    }
                    liveness.told(teller.sender(), owner, said, at, now);
                });
    }

    /// A state under this peer's id that it did not write means that another peer uses the id.
    private void checkSelf(Stamp seen, Beat beat) {
        if (seen.isAfter(own.stamp()) || beat.isAfter(liveness.beat())) {
            foreignSelf = true;
        }
    }

    private boolean ownerDelta(PeerId teller, PeerId origin, OwnerDelta delta, long now) {
        Optional<Owner> known = owners.find(origin);
        if (known.isEmpty()) {
            return false;
        }
        Owner owner = known.get();
        Owners.Arrival arrival = owners.take(owner, delta);
        if (arrival == Owners.Arrival.GAP) {
            antiEntropy.pull(owner, teller, now);
        }
        return arrival == Owners.Arrival.APPLIED;
    }

    /// Applies the answer to a pull. If the owner itself sent it, other peers may not know it yet.
    private void ownerState(Header teller, OwnerState state, long now) {
        hearOf(teller, state.line(), now);
        owners.find(state.line().owner())
                .filter(owner -> owners.take(owner, state))
                .ifPresent(owner -> {
                    if (owner.id().equals(teller.sender())) {
                        flood.arrived(new News(owner.id(), state), owner.id(), true);
                    } else {
                        antiEntropy.stir();
                    }
                });
    }

    private boolean judgement(Judgement judgement) {
        return owners.find(judgement.owner())
                .filter(owner -> owner.stamp().equals(judgement.stamp()))
                .filter(owner -> owners.judge(owner, judgement.verdict()))
                .isPresent();
    }

    private Header header() {
        return new Header(self, liveness.beat(), own.stamp().version());
    }
}
