package io.epmesh.gossip.replica;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.bytes.MalformedException;
import io.epmesh.gossip.BroughtWrites;
import io.epmesh.gossip.Digest;
import io.epmesh.gossip.EntryCheckResult;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.MembershipStatistics;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.RoundTrips;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.gossip.entries.OwnEntries;
import io.epmesh.gossip.entries.Owner;
import io.epmesh.gossip.entries.Owners;
import io.epmesh.gossip.entries.Publisher;
import io.epmesh.gossip.mappings.MappingReplica;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.mappings.Writes;
import io.epmesh.gossip.membership.Broadcast;
import io.epmesh.gossip.membership.KnownPeer;
import io.epmesh.gossip.membership.Membership;
import io.epmesh.gossip.status.Vitals;
import io.epmesh.gossip.wire.Arrival;
import io.epmesh.gossip.wire.MappingWrite;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.Alive;
import io.epmesh.gossip.wire.Message.BroadcastUpdate;
import io.epmesh.gossip.wire.Message.Bundle;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.MappingWrites;
import io.epmesh.gossip.wire.Message.MappingsPull;
import io.epmesh.gossip.wire.Message.MappingsState;
import io.epmesh.gossip.wire.Message.OwnerDelta;
import io.epmesh.gossip.wire.Message.OwnerState;
import io.epmesh.gossip.wire.Message.OwnersPull;
import io.epmesh.gossip.wire.Message.Part;
import io.epmesh.gossip.wire.Message.PeerSummary;
import io.epmesh.gossip.wire.Message.Ping;
import io.epmesh.gossip.wire.Message.Poll;
import io.epmesh.gossip.wire.Message.PollAnswer;
import io.epmesh.gossip.wire.Message.Report;
import io.epmesh.gossip.wire.Message.Summary;
import io.epmesh.gossip.wire.Message.Unknown;
import io.epmesh.gossip.wire.Message.VerificationReport;
import io.epmesh.gossip.wire.MessageCodec;
import io.epmesh.gossip.wire.MessageCodec.Envelope;
import io.epmesh.gossip.wire.Outbox;
import io.epmesh.gossip.wire.Parts;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.pcollections.PMap;

/// The gossip protocol of one peer as a state machine, without I/O, clock or threads. It hands each
/// event to the part in charge. One thread owns it, and passes in monotonic nanoseconds.
///
/// ```
/// received, tick ─►┌ Membership:     who is alive               ┐          ┌ messages to send
/// own ────────────►│ Owners:         each peer's own entries    ├─► ready ─┤ records for the disk
/// write, durable ─►└ MappingReplica: what any peer may write    ┘          └ a new snapshot
/// ```
///
/// Each change is broadcast as an update. Peers also compare digests, and pull what they have
/// missed. A *peer summary* holds one peer's state version and liveness. The entries of a peer that
/// counts as dead are *orphaned*.
public final class Replica {
    private final PeerId self;
    private final OwnEntries own;
    private final Publisher publisher;
    private final Owners owners;
    private final Parts parts = new Parts();
    private final Outbox outbox;
    private final Membership membership;
    private final Broadcast broadcast;
    private final CatchUp catchUp;
    private final PeerSummaryMerger summaries;
    private final MappingReplica mappings;
    private final AntiEntropy antiEntropy;
    private final StatusQueryProtocol statusQueries;
    private final Writes writes;
    private final Orphans orphans;
    private final Counters counters = new Counters();
    private final BroughtConflicts brought;
    private long tickAt;

    /// Creates a peer that knows no others yet.
    ///
    /// @param incarnation higher than any that this id ever had
    /// @param restored the journal's mappings
    /// @param random chooses peers to talk to, and the writer id; must be secure outside of tests
    public Replica(
            PeerId self, long incarnation, Mappings restored, RandomGenerator random, long now) {
        this(new Owners(self, incarnation), restored, random, now, () -> new Vitals(0, 0, 0));
    }

    /// Creates a peer that starts with the given owners, and reports its vitals in answers to
    /// status queries.
    ///
    /// @param vitals this peer's uptime, memory and clock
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
        this.outbox = new Outbox(parts, this::header);
        this.membership =
                new Membership(
                        owners.knownPeers(),
                        own.stateVersion().incarnation(),
                        outbox,
                        new Payload(),
                        random,
                        now);
        this.broadcast = membership.broadcast();
        this.catchUp = new CatchUp(owners, membership.roundTrips());
        this.summaries = new PeerSummaryMerger(owners, membership, outbox);
        this.mappings = new MappingReplica(restored, publisher.mappingsChanged());
        this.writes = new Writes(random);
        this.brought = new BroughtConflicts(mappings, writes);
        this.antiEntropy =
                new AntiEntropy(
                        owners, mappings, brought, membership, summaries, outbox, random, now);
        this.statusQueries =
                new StatusQueryProtocol(
                        owners, membership, mappings, antiEntropy, outbox, vitals, now);
        this.orphans = new Orphans(owners, summaries, this::announce, random);
        this.tickAt = now;

        publisher.allMappingsAreNew();
        publisher.ownerChanged(own.view(self));
    }

    /// Returns the output since the last call: what the caller must now store, send, publish and
    /// answer.
    public Ready ready() {
        broadcast.flush();
        brought.resolve();
        Optional<Writes.Batch> batch = writes.stage(mappings.now());
        return new Ready(
                batch,
                mappings.drainRemoteRecords(),
                outbox.drain(),
                writes.drainAnswers(),
                publisher.publish(mappings.now().byKey()),
                summaries.identityTaken());
    }

    /// Whether [Ready#identityTaken] is set because the mesh has forgotten this peer.
    public boolean wasForgotten() {
        return summaries.wasForgotten();
    }

    /// Replaces this peer's own entries.
    public void own(PMap<Key, Bytes> entries) {
        own.update(entries)
                .ifPresent(delta -> {
                    publisher.entriesChanged(own.view(self), delta.keys());
                    announce(delta);
                });
    }

    /// Ends this peer's incarnation. Only [#ready] may be called after it.
    public void leave() {
        Set<Key> gone = Set.copyOf(own.entries().keySet());
        own.leave();
        publisher.entriesChanged(own.view(self), gone);
        announce(summaries.ownState());
    }

    /// Writes mappings. The answer comes when they are durable.
    public void write(Writes.Request request) {
        writes.submit(request);
    }

    /// A batch of [#ready] was synced to disk.
    public void durable(long batch) {
        List<MappingWrite> done = writes.durable(batch);
        mappings.apply(done);
        announce(new MappingWrites(done));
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
        return orphans.forget(peer, now);
    }

    /// The outcome that forgetting a known or remembered peer would have.
    public WriteOutcome checkForget(PeerId peer) {
        return orphans.checkForget(peer);
    }

    /// Removes a peer from the mesh, even if this peer has not heard of it since its own restart.
    public WriteOutcome forget(PeerId peer, long incarnation, Bytes description, long now) {
        return orphans.forget(peer, incarnation, description, now);
    }

    /// Publishes the results of checking an orphaned owner's entries. They are dropped if the owner
    /// has had another heartbeat since.
    ///
    /// @param seen the owner's last known heartbeat when the checks began
    /// @param checkResults the result for each entry that was checked
    public void publishVerification(
            PeerId peer, Heartbeat seen, PMap<Key, EntryCheckResult> checkResults) {
        orphans.publishVerification(peer, seen, checkResults);
    }

    /// The network listens, for the first time or at a new address. What this peer sent just before
    /// is lost.
    public void listening() {
        antiEntropy.scheduleSync();
    }

    /// A connection to or from a peer has ended, or could not be opened.
    public void disconnected(PeerId peer, long now) {
        membership.disconnected(peer, now);
    }

    /// A message to a peer waits for a connection.
    public void connecting(PeerId peer) {
        membership.connecting(peer);
    }

    /// Messages to a peer do not reach its host.
    public void unreachable(PeerId peer) {
        membership.unreachable(peer);
    }

    /// The network has evidence that the process of a peer has ended.
    public void connectionRefused(PeerId peer, long incarnation, long now) {
        membership.refused(peer, incarnation, now);
    }

    public MembershipStatistics membershipStatistics() {
        return membership.statistics();
    }

    public StatusQueryProtocol statusQueries() {
        return statusQueries;
    }

    /// Sets the writes that this peer knew before it had its current key.
    public void brought(BroughtWrites before) {
        brought.set(before);
    }

    /// When each peer was last heard; see [KnownPeer#silentSince]. The result does not change, and
    /// any thread may read it.
    public Function<PeerId, Optional<Long>> heardAt() {
        Map<PeerId, KnownPeer> table = owners.knownPeers().table();
        return id -> Optional.ofNullable(table.get(id)).map(KnownPeer::silentSince);
    }

    /// The measured round trips. The result does not change, and any thread may read it.
    public RoundTrips roundTrips() {
        return membership.roundTrips().estimates();
    }

    /// The digest of all replicated state.
    public Digest digest() {
        return antiEntropy.digest();
    }

    /// Whether this peer has received the state of another one since its start.
    public boolean hasCaughtUp() {
        return catchUp.isDone();
    }

    /// Whether no batch of writes from [#ready] is still waiting for the disk.
    public boolean isSettled() {
        return !writes.hasBatchInFlight();
    }

    public Mappings mappings() {
        return mappings.now();
    }

    /// How many messages could not be read.
    public long malformedCount() {
        return counters.malformedCount();
    }

    /// How many messages had types of a newer version.
    public long unknownCount() {
        return counters.unknownCount();
    }

    /// Runs the timers.
    ///
    /// @param due what [#nextTick] returned; long before `now` if this process was paused
    public void tick(long due, long now) {
        membership.tick(due, now);
        parts.expire(now);
        antiEntropy.tick(now);
        statusQueries.tick(now);
        tickAt = now + Membership.PERIOD_NANOS;
    }

    /// When the next [#tick] is due. Ask after each step.
    public long nextTick(long now) {
        long in =
                Math.min(
                        membership.nextTickIn(now),
                        Math.min(antiEntropy.nextTickIn(now), statusQueries.nextTickIn(now)));
        // A tick that is due soon is not postponed. Otherwise a steady stream of messages would
        // delay it forever.
        if (tickAt - now > Math.min(in, AntiEntropy.SOON_NANOS)) {
            tickAt = now + Math.max(0, in);
        }
        return tickAt;
    }

    /// A message has arrived.
    public void received(byte[] bytes, long now) {
        membership.wake(now);
        try {
            Envelope envelope = MessageCodec.decode(bytes);
            if (envelope.message() instanceof Part part) {
                summaries.read(envelope.header(), now);
                Optional<byte[]> whole = parts.collect(envelope.header(), part, now);
                if (whole.isPresent()) {
                    take(MessageCodec.decode(whole.get()), now);
                }
            } else {
                take(envelope, now);
            }
        } catch (MalformedException e) {
            counters.malformed(e);
        }
    }

    private void take(Envelope envelope, long now) {
        Header header = envelope.header();
        PeerId sender = header.sender();
        if (!summaries.read(header, now)) {
            return;
        }
        take(header, envelope.message(), now);
        owners.find(sender)
                .filter(Owner::isBehind) // even after this message was applied
                .ifPresent(owner -> antiEntropy.pull(owner, now));
    }

    private void take(Header header, Message message, long now) {
        PeerId sender = header.sender();
        switch (message) {
            case Alive _ -> {}
            case Ping ping -> membership.pinged(sender, ping, now);
            case Report report ->
                    report.summaries().forEach(peerSummary -> learn(header, peerSummary, now));
            case Summary summary -> {
                if (summary.nonce().isEmpty()) {
                    membership.probed(sender, summary, now);
                }
                statusQueries.heard(sender, summary, now);
                antiEntropy.compare(sender, summary, now);
                catchUp.compared(summary.digest().equals(digest()), now);
            }
            case OwnersPull pull -> {
                statusQueries.heard(sender, pull, now);
                pull.summaries().forEach(peerSummary -> summaries.read(header, peerSummary, now));
                antiEntropy.answer(header, pull, now);
            }
            case OwnerDelta delta -> update(header, new BroadcastUpdate(sender, delta), now);
            case OwnerState state -> ownerState(header, state, now);
            case VerificationReport verificationReport -> verificationReport(verificationReport);
            case MappingWrites taken -> mappingWrites(sender, taken, now);
            case MappingsPull pull -> {
                statusQueries.heard(sender, pull);
                antiEntropy.answer(header, pull, now);
            }
            case MappingsState state -> {
                if (state.asker() == own.stateVersion().incarnation()
                        && mappings.merge(state.writers())) {
                    brought.checkSoon();
                    antiEntropy.scheduleSync();
                }
            }
            case Poll poll -> statusQueries.heard(sender, poll, now);
            case PollAnswer answer -> statusQueries.heard(answer, now);
            case BroadcastUpdate update -> update(header, update, now);
            case Bundle bundle -> {
                for (Message each : bundle.messages()) {
                    take(header, each, now);
                }
            }
            case Part _ -> throw new MalformedException("a part within parts");
            case Unknown unknown -> counters.unknown(unknown.type());
        }
    }

    /// Applies a broadcast update, and forwards it if it was new to this peer.
    private void update(Header header, BroadcastUpdate update, long now) {
        if (update.origin().equals(self)) {
            return;
        }
        boolean isNew =
                switch (update.payload()) {
                    case OwnerDelta delta ->
                            ownerDelta(header.sender(), update.origin(), delta, now);
                    case OwnerState state -> {
                        summaries.read(header, state.peerSummary(), now);
                        yield owners.find(state.peerSummary().owner())
                                .filter(owner -> owners.take(owner, state, now))
                                .isPresent();
                    }
                    case MappingWrites writes -> mappingWrites(header.sender(), writes, now);
                    case VerificationReport verificationReport ->
                            verificationReport(verificationReport);
                    default -> false; // from a later version
                };
        if (isNew) {
            broadcast.spread(update, update.origin());
        }
        broadcast.arrived(update, header.sender());
    }

    private boolean mappingWrites(PeerId sender, MappingWrites taken, long now) {
        long before = mappings.now().fingerprint();
        if (mappings.take(taken.writes())) {
            antiEntropy.pullMappings(sender, now);
        }
        return mappings.now().fingerprint() != before;
    }

    /// Applies what `reporter` says about an owner, and asks for entries that it has and this peer
    /// has not.
    private void learn(Header reporter, PeerSummary peerSummary, long now) {
        summaries.read(reporter, peerSummary, now);
        owners.find(peerSummary.owner())
                .filter(owner ->
                        owner.isBehind()
                                && peerSummary.stateVersion().isAfter(owner.stateVersion()))
                .ifPresent(owner -> antiEntropy.pull(owner, reporter.sender(), now));
    }

    private boolean ownerDelta(PeerId reporter, PeerId origin, OwnerDelta delta, long now) {
        Optional<Owner> known = owners.find(origin);
        if (known.isEmpty()) {
            return false;
        }
        Owner owner = known.get();
        Arrival arrival = owners.take(owner, delta);
        if (arrival == Arrival.GAP) {
            antiEntropy.pull(owner, reporter, now);
        }
        return arrival == Arrival.APPLIED;
    }

    /// Applies the answer to a pull. If the owner itself sent it, other peers may not know it yet.
    private void ownerState(Header reporter, OwnerState state, long now) {
        summaries.read(reporter, state.peerSummary(), now);
        owners.find(state.peerSummary().owner())
                .filter(owner -> owners.take(owner, state, now))
                .ifPresent(owner -> {
                    if (owner.id().equals(reporter.sender())) {
                        broadcast.spread(new BroadcastUpdate(owner.id(), state), owner.id());
                    } else {
                        antiEntropy.scheduleSync();
                    }
                });
    }

    private boolean verificationReport(VerificationReport verificationReport) {
        return owners.find(verificationReport.owner())
                .filter(owner -> owner.stateVersion().equals(verificationReport.stateVersion()))
                .filter(owner -> owners.applyVerification(owner, verificationReport.verification()))
                .isPresent();
    }

    private Header header() {
        return summaries.header();
    }

    /// Broadcasts an update that originates at this peer.
    private void announce(Message update) {
        broadcast.spread(new BroadcastUpdate(self, update), self);
    }

    private final class Payload implements Membership.Payload {
        @Override
        public Digest digest() {
            return antiEntropy.digest();
        }

        @Override
        public Optional<PeerSummary> peerSummary(PeerId id, long now) {
            return id.equals(self)
                    ? Optional.of(summaries.own())
                    : owners.find(id).map(owner -> summaries.of(owner, now));
        }
    }
}
