package io.epmesh.gossip.replica;

import io.epmesh.gossip.Digest;
import io.epmesh.gossip.OwnerEntries;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.StateVersion;
import io.epmesh.gossip.entries.OwnEntries;
import io.epmesh.gossip.entries.Owner;
import io.epmesh.gossip.entries.Owners;
import io.epmesh.gossip.mappings.MappingReplica;
import io.epmesh.gossip.membership.Membership;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.MappingsPull;
import io.epmesh.gossip.wire.Message.MappingsState;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.OwnerDelta;
import io.epmesh.gossip.wire.Message.OwnersPull;
import io.epmesh.gossip.wire.Message.PeerSummary;
import io.epmesh.gossip.wire.Message.Report;
import io.epmesh.gossip.wire.Message.Summary;
import io.epmesh.gossip.wire.Message.VersionVectorEntry;
import io.epmesh.gossip.wire.Message.WriterState;
import io.epmesh.gossip.wire.Outbox;
import io.epmesh.gossip.wire.StateBatches;
import io.epmesh.gossip.wire.VerificationResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/// Finds differences between peers, and repairs them. Owned by the gossip thread.
///
/// ```
/// to each neighbour that is probed, and to a few when a pull has brought updates:
///   A → B  Summary              digests of both sections, an answer is wanted
///   B → A  Summary              the same
///   A → B  OwnersPull           where they differ: the versions that A holds
///   B → A  OwnerState, …Delta   what is newer at B; and if something is older there,
///   B → A  OwnersPull           for that alone, which A answers
/// ```
///
/// Mappings are compared the same way, by writer. This is push-pull anti-entropy, after Demers et
/// al., "Epidemic algorithms for replicated database maintenance" (1987).
///
/// A difference that appears within 200 ms of a pull is compared again after that time. Otherwise a
/// new peer would get the whole state from every peer that contacts it.
final class AntiEntropy {
    /// The delay before a pending sync or pull.
    static final long SOON_NANOS = 50_000_000L;

    /// The longest pause between two searches for unknown peers.
    private static final long SEEK_NANOS = 1_000_000_000L;

    /// The first pause between searches. While this peer is alone, the pause grows with its uptime.
    private static final long FIRST_SEEK_NANOS = 50_000_000L;

    private static final int SEEK_AGE_DIVISOR = 16;

    /// How many peers get a digest request at once.
    private static final int SYNC_FANOUT = 3;

    /// A full pull carries a summary of each known peer. With more peers than this, a full pull is
    /// sent only for a difference that persists, since in a large mesh some update is always in
    /// flight.
    private static final int LARGE_MESH = 1_000;

    /// How long a change may take to reach all peers of a large mesh. The slowest change is the
    /// death of a peer.
    private static final long DISSEMINATION_NANOS = 500_000_000L;

    private final PeerId self;
    private final OwnEntries own;
    private final Owners owners;
    private final MappingReplica mappings;
    private final BroughtConflicts brought;
    private final Membership membership;
    private final PeerSummaryMerger summaries;
    private final Outbox outbox;
    private final RandomGenerator random;
    private final LargeAnswers largeAnswers = new LargeAnswers();
    private final long startedAt;
    private long soughtAt;

    /// Whether to compare digests with some neighbours at the next tick.
    private boolean syncScheduled;

    /// When the last full pull was sent or deferred.
    private long pulledAt;

    /// Peers whose full pull was deferred, with the difference of the digests. Updates in flight
    /// may remove that difference.
    private final Map<PeerId, Long> differing = new LinkedHashMap<>();

    /// The peers of `differing` whose digests were requested again after [#recheckNanos].
    private final Map<PeerId, Long> rechecked = new HashMap<>();

    /// The peers from which missing mapping writes were pulled since `gapAt`. One pull from each
    /// peer is enough, since its answer has all missing writes.
    private final Set<PeerId> pulledForGap = new HashSet<>();

    private long gapAt;

    /// Which version of an owner's entries another peer holds, and which verification of them.
    private record Held(StateVersion stateVersion, VerificationResult verification) {
        static final Held NOTHING = new Held(StateVersion.NONE, VerificationResult.NONE);

        static Held in(PeerSummary peerSummary) {
            return new Held(peerSummary.stateVersion(), peerSummary.verification());
        }
    }

    AntiEntropy(
            Owners owners,
            MappingReplica mappings,
            BroughtConflicts brought,
            Membership membership,
            PeerSummaryMerger summaries,
            Outbox outbox,
            RandomGenerator random,
            long now) {
        this.self = owners.self();
        this.own = owners.own();
        this.owners = owners;
        this.mappings = mappings;
        this.brought = brought;
        this.membership = membership;
        this.summaries = summaries;
        this.outbox = outbox;
        this.random = random;
        this.startedAt = now;
        this.soughtAt = now - SEEK_NANOS;
        this.pulledAt = now - Owner.PULL_NANOS;
        this.gapAt = pulledAt;
    }

    Digest digest() {
        return new Digest(owners.fingerprint(), mappings.now().fingerprint());
    }

    /// All owners as this peer knows them.
    List<PeerSummary> peerSummaries(long now) {
        return summaries.all(now);
    }

    void tick(long now) {

        if (now - soughtAt >= seekNanos(now)) {
            soughtAt = now;
            membership.seek(now);
        }
        if (syncScheduled) {
            syncScheduled = false;
            requestDigests(membership.neighbours().all(), now);
        }
        if (!differing.isEmpty() && now - pulledAt >= recheckNanos()) {
            requestDigests(differing.keySet(), now);
            rechecked.clear();
            rechecked.putAll(differing);
            differing.clear();
        }
        pullAnnounced(now);
    }

    /// Repeats the pull of entries that were announced but have not arrived.
    private void pullAnnounced(long now) {
        List<Owner> wanted = new ArrayList<>();
        for (Owner owner : owners.behind()) {
            if (owner.mayPull(now)) {
                wanted.add(owner);
            }
        }
        if (!wanted.isEmpty()) {
            Owner one = wanted.get(random.nextInt(wanted.size()));
            if (!one.isLiving()) {
                membership.verify(one.id(), now);
            }
            List<PeerSummary> held =
                    wanted.stream().map(owner -> summaries.of(owner, now)).toList();
            outbox.send(chooseSource(one.id()), new OwnersPull(false, false, held));
        }
    }

    /// How long until the next [#tick] is due.
    long nextTickIn(long now) {
        if (syncScheduled || !owners.behind().isEmpty()) {
            return SOON_NANOS;
        }
        if (!differing.isEmpty()) {
            return Math.max(1, pulledAt + recheckNanos() - now);
        }
        // Unless this peer is alone, the search for more peers waits for the tick of the next
        // probe, which saves a wake-up.
        return owners.knownPeers().isAlone()
                ? Math.max(1, soughtAt + seekNanos(now) - now)
                : Membership.PERIOD_NANOS;
    }

    private boolean isLarge() {
        return owners.all().size() > LARGE_MESH;
    }

    /// How long after [#pulledAt] to compare digests again with the peers that differed.
    private long recheckNanos() {
        return isLarge() ? DISSEMINATION_NANOS : Owner.PULL_NANOS;
    }

    private long seekNanos(long now) {
        return owners.knownPeers().isAlone()
                ? Math.clamp((now - startedAt) / SEEK_AGE_DIVISOR, FIRST_SEEK_NANOS, SEEK_NANOS)
                : SEEK_NANOS;
    }

    /// Chooses the peer from which to pull an owner's entries. The owner may be the only one that
    /// has them, but it may also be unreachable, or need a new connection.
    private PeerId chooseSource(PeerId owner) {
        List<PeerId> others = new ArrayList<>(membership.neighbours().all());
        others.remove(owner);
        return others.isEmpty() || (membership.isContact(owner) && random.nextBoolean())
                ? owner
                : others.get(random.nextInt(others.size()));
    }

    /// Requests the digests of a sample of these peers.
    private void requestDigests(Set<PeerId> peers, long now) {
        membership
                .neighbours()
                .sample(SYNC_FANOUT, peers)
                .forEach(peer -> membership.requestDigest(peer, now));
    }

    /// Schedules a comparison with neighbours, which may lack updates that no broadcast carries.
    void scheduleSync() {
        syncScheduled = true;
    }

    /// Pulls the sections (owners, mappings) whose digests differ. If the sender has requested this
    /// peer's digest, the sender does the pulling instead, except in a [StatusQueryProtocol], where
    /// both peers pull.
    void compare(PeerId sender, Summary theirs, long now) {
        if (theirs.answerWanted() && theirs.nonce().isEmpty()) {
            return;
        }
        Digest ours = digest();
        long difference = ours.owners() - theirs.digest().owners();
        if (difference != 0) {
            pullAll(sender, difference, theirs.nonce().isPresent(), now);
        }
        if (ours.mappings() != theirs.digest().mappings()) {
            outbox.send(sender, mappingsPull(true));
        }
    }

    /// Sends a full pull, or defers it until updates in flight have arrived.
    private void pullAll(PeerId peer, long difference, boolean isStatusQuery, long now) {
        boolean hasWaited = now - pulledAt >= recheckNanos();
        Long before = rechecked.remove(peer);
        boolean persists = before != null && before == difference;
        if (isStatusQuery || (hasWaited && (persists || !isLarge()))) {
            pulledAt = now;
            outbox.send(peer, new OwnersPull(true, true, summaries.all(now)));
        } else {
            pulledAt = hasWaited ? now : pulledAt;
            differing.put(peer, difference);
        }
    }

    /// Pulls an owner's newest entries from that owner. [#tick] repeats the pull until they arrive.
    void pull(Owner owner, long now) {
        pull(owner, owner.id(), now);
    }

    /// Pulls an owner's entries from a peer that holds newer ones.
    void pull(Owner owner, PeerId holder, long now) {
        if (owner.mayPull(now)) {
            outbox.send(holder, new OwnersPull(false, false, List.of(summaries.of(owner, now))));
        }
    }

    void pullMappings(PeerId from, long now) {
        if (now - gapAt >= Owner.PULL_NANOS) {
            gapAt = now;
            pulledForGap.clear();
        }
        if (pulledForGap.add(from)) {
            outbox.send(from, mappingsPull(false));
        }
    }

    MappingsPull mappingsPull(boolean mayPullBack) {
        return new MappingsPull(mayPullBack, mappings.now().versionVector(), brought.sinceMillis());
    }

    void answer(Header sender, MappingsPull pull, long now) {
        long incarnation = sender.heartbeat().incarnation();
        List<WriterState> updates =
                brought.mayAnswer(pull) ? mappings.now().updatesFor(pull.summaries()) : List.of();
        long held = pull.summaries().stream().mapToLong(VersionVectorEntry::hash).sum();
        if (largeAnswers.maySend(sender, Optional.empty(), held, StateBatches.size(updates), now)) {
            StateBatches.of(updates)
                    .forEach(batch ->
                            outbox.send(sender.sender(), new MappingsState(incarnation, batch)));
        }
        if (pull.mayPullBack() && mappings.now().mayLearnFrom(pull.summaries())) {
            outbox.send(sender.sender(), mappingsPull(false));
        }
    }

    void answer(Header requester, OwnersPull pull, long now) {
        PeerId sender = requester.sender();
        Set<PeerId> listed = new HashSet<>();
        List<PeerSummary> older = new ArrayList<>();
        List<PeerSummary> fresher = new ArrayList<>();
        for (PeerSummary theirs : pull.summaries()) {
            listed.add(theirs.owner());
            if (theirs.owner().equals(self)) {
                sendOwn(requester, theirs, now);
                continue;
            }
            Optional<Owner> known = owners.find(theirs.owner());
            if (known.isPresent()) {
                Owner owner = known.get();
                PeerSummary ours = summaries.of(owner, now);
                if (isNewer(ours, theirs)) {
                    send(requester, owner, Held.in(theirs), now);
                } else if (isFresher(ours, theirs)) {
                    fresher.add(ours);
                }
                if (isNewer(theirs, ours) && pull.mayPullBack() && owner.mayPull(now)) {
                    older.add(ours);
                }
            }
        }
        if (pull.all()) {
            sendUnlisted(requester, listed, now);
        }
        if (!fresher.isEmpty()) {
            outbox.send(sender, new Report(fresher));
        }
        if (!older.isEmpty()) {
            outbox.send(sender, new OwnersPull(false, false, older));
        }
    }

    private void sendUnlisted(Header requester, Set<PeerId> listed, long now) {
        for (Owner owner : owners.all()) {
            if (!listed.contains(owner.id()) && owner.isKnown()) {
                send(requester, owner, Held.NOTHING, now);
            }
        }
        if (!listed.contains(self)) {
            sendOwnState(requester, Held.NOTHING, now);
        }
    }

    private void send(Header requester, Owner owner, Held held, long now) {
        if (largeAnswers.maySend(requester, Optional.of(owner.id()), held, owner.bytes(), now)) {
            outbox.send(requester.sender(), summaries.state(owner, now));
        }
    }

    private void sendOwn(Header requester, PeerSummary theirs, long now) {
        if (theirs.stateVersion().equals(own.stateVersion())) {
            return;
        }
        Optional<OwnerDelta> delta =
                theirs.is(Mark.QUARANTINED) ? Optional.empty() : own.since(theirs.stateVersion());
        if (delta.isEmpty()) {
            sendOwnState(requester, Held.in(theirs), now);
        } else if (largeAnswers.maySend(
                requester, Optional.of(self), Held.in(theirs), bytes(delta.get()), now)) {
            outbox.send(requester.sender(), delta.get());
        }
    }

    private static long bytes(OwnerDelta delta) {
        return OwnerEntries.bytes(delta.puts())
                + delta.removed().stream().mapToLong(key -> key.name().length()).sum();
    }

    private void sendOwnState(Header requester, Held held, long now) {
        if (largeAnswers.maySend(requester, Optional.of(self), held, own.bytes(), now)) {
            outbox.send(requester.sender(), summaries.ownState());
        }
    }

    /// Whether the summary `one` could change the membership state that `other` reports: alive, in
    /// doubt, or suspect or dead. If both report the owner as alive, a difference in heartbeats
    /// does not count.
    private static boolean isFresher(PeerSummary one, PeerSummary other) {
        if (one.is(Mark.SUSPECTED) != other.is(Mark.SUSPECTED)) {
            return one.is(Mark.SUSPECTED) || one.heartbeat().isAfter(other.heartbeat());
        }
        return other.is(Mark.UNSURE)
                && (one.heartbeat().isAfter(other.heartbeat()) || !one.is(Mark.UNSURE));
    }

    /// Whether the summary `one` has a newer version of the entries than `other`, or a newer
    /// verification of the same version.
    private static boolean isNewer(PeerSummary one, PeerSummary other) {
        int byVersion = one.stateVersion().compareTo(other.stateVersion());
        return byVersion > 0
                || (byVersion == 0 && one.verification().isAfter(other.verification()));
    }
}
