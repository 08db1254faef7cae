package io.epmesh.gossip.replica;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.UnavailableException;
import io.epmesh.gossip.entries.Owner;
import io.epmesh.gossip.entries.Owners;
import io.epmesh.gossip.mappings.MappingReplica;
import io.epmesh.gossip.membership.Membership;
import io.epmesh.gossip.membership.Neighbours;
import io.epmesh.gossip.membership.PeerState;
import io.epmesh.gossip.membership.RoundTripMeter;
import io.epmesh.gossip.wire.Message.Summary;
import io.epmesh.gossip.wire.Message.VersionVectorEntry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;
import java.util.stream.Collectors;

/// A read barrier: holds a request until this peer has the mappings that the other peers have, and
/// names the peers for which it cannot confirm that. Owned by the gossip thread.
///
/// A write supersedes only what its peer has seen. If h2 has just added a mapping, a removal on h1
/// would miss it. So the removal waits here, while h1 asks for *fingerprints*, hashes of all
/// mappings:
///
/// ```
/// h1 polls all    h3 answers A, which h1 has had too (it is "covered"): h3 is confirmed
///                 h2 answers B, which is new
/// h1 asks h2      both pull. h2's pull lists the writes that make up B
/// they arrive     B is covered: h2 is confirmed, and the removal goes ahead
/// ```
///
/// At its deadline the request goes ahead anyway, and its result names the unconfirmed peers. A
/// large mesh asks only the neighbours of this peer.
public final class Barrier {
    /// How long a peer's answer stays valid, counted from when the peer was asked. However many
    /// requests there are, peers that answer are asked no more often than this.
    public static final long VALID_NANOS = 500_000_000L;

    /// A poll costs each peer some messages, so a larger mesh asks only the neighbours.
    private static final int MAX_POLLED = 32;

    /// How long a request waits for a peer on a fast link.
    private static final long WAIT_NANOS = 1_000_000_000L;

    /// One round trip for a peer's fingerprint, and one for the writes that this peer lacks.
    private static final int ROUND_TRIPS = 2;

    private static final long RETRY_NANOS = 200_000_000L;

    /// After a request has timed out on a peer, other requests do not wait for that peer during
    /// this time.
    private static final long OVERDUE_NANOS = 2_000_000_000L;

    /// The first request waits [#FIRST_WAIT_NANOS] if it comes this soon after the start.
    private static final long STARTING_NANOS = 10_000_000_000L;

    /// The timeout of the first request after the start. Requests that follow share its deadline
    /// instead of getting as long again, since clients allow 5 s for all requests of a session.
    private static final long FIRST_WAIT_NANOS = 3_000_000_000L;

    private static final int MAX_FINGERPRINTS = 1_024;

    private final Owners owners;
    private final Neighbours neighbours;
    private final RoundTripMeter roundTrips;
    private final MappingReplica mappings;
    private final Polls polls;
    private final ObjLongConsumer<PeerId> askDirectly;
    private final long startedAt;

    /// The held requests, oldest first. The queue needs no limit, because each client's requests
    /// are limited.
    private final Deque<Request> waiting = new ArrayDeque<>();

    private final Map<PeerId, Progress> progress = new HashMap<>();

    /// Fingerprints of the states from which this peer lacks no write, oldest first.
    private final LinkedHashSet<Long> covered = new LinkedHashSet<>();

    private long askedAt;

    /// Until this time, requests also wait for expected peers that have not joined yet. Equals
    /// `startedAt` before the first request.
    private long firstDeadline;

    private record Request(
            long at, BooleanSupplier expectsOthers, CompletableFuture<Set<PeerId>> result) {}

    /// What one peer has answered. An answer is dated by when this peer asked for it.
    private static final class Progress {
        /// This peer has all writes that the peer had at this time.
        long confirmedAt;

        long overdueUntil;

        /// The peer's fingerprints that are not covered yet, each with the time when it was
        /// requested. Cleared when no request waits.
        final Map<Long, Long> answers = new HashMap<>();

        /// The version vectors from the peer's pulls that are not covered yet, oldest first.
        /// Cleared when no request waits.
        final Deque<List<VersionVectorEntry>> pulls = new ArrayDeque<>();

        Progress(long never) {
            confirmedAt = never;
            overdueUntil = never;
        }
    }

    /// @param askDirectly asks one peer for its fingerprint, at the given time
    Barrier(
            Owners owners,
            Membership membership,
            MappingReplica mappings,
            Polls polls,
            ObjLongConsumer<PeerId> askDirectly,
            long now) {
        this.owners = owners;
        this.neighbours = membership.neighbours();
        this.roundTrips = membership.roundTrips();
        this.mappings = mappings;
        this.polls = polls;
        this.askDirectly = askDirectly;
        this.startedAt = now;
        this.askedAt = now - RETRY_NANOS;
        this.firstDeadline = now;
    }

    /// Holds a request for up to a second, or three just after the start. It waits longer for a
    /// peer on a slow link.
    ///
    /// @param expectsOthers whether peers that are still unknown should appear soon
    /// @param result gets the peers whose writes this peer may lack, the dead ones included;
    ///   completed by [StatusQueryProtocol#completeFinished] or [StatusQueryProtocol#abandon]
    public void await(
            BooleanSupplier expectsOthers, CompletableFuture<Set<PeerId>> result, long now) {
        if (firstDeadline == startedAt && now - startedAt < STARTING_NANOS) {
            firstDeadline = now + FIRST_WAIT_NANOS;
        }
        waiting.add(new Request(now, expectsOthers, result));
        tick(now);
    }

    /// Asks the unconfirmed peers for their fingerprints. A small mesh tries a broadcast poll
    /// first, and direct requests on retries, because a direct request makes both peers pull even
    /// for writes that are already in flight.
    void tick(long now) {
        if (waiting.isEmpty() || now - askedAt < RETRY_NANOS) {
            return;
        }
        List<PeerId> knownPeers = unconfirmed(waiting.getLast());
        if (knownPeers.isEmpty()) {
            return;
        }
        boolean isRetry = askedAt - waiting.getFirst().at() >= 0;
        askedAt = now;
        if (isSmall()) {
            polls.send(now, knownPeers);
        }
        knownPeers.stream()
                .filter(it -> isRetry || !isSmall())
                .filter(it -> !neighbours.unreachable().contains(it))
                .forEach(it -> askDirectly.accept(it, now));
    }

    long nextTickIn() {
        return waiting.isEmpty() ? Long.MAX_VALUE : AntiEntropy.SOON_NANOS;
    }

    /// Records a peer's fingerprint.
    void answered(PeerId knownPeer, Summary theirs, long now) {
        Progress it = progress.get(knownPeer);
        long requestedAt = theirs.nonce().orElse(askedAt);
        if (it != null && theirs.nonce().isPresent() && now - requestedAt >= 0) {
            it.overdueUntil = now;
            if (!waiting.isEmpty()) {
                it.answers.merge(theirs.digest().mappings(), requestedAt, Barrier::later);
            }
        }
    }

    void pulled(PeerId knownPeer, List<VersionVectorEntry> versionVector) {
        Progress it = progress.get(knownPeer);
        if (it != null && !waiting.isEmpty()) {
            it.pulls.add(versionVector);
        }
    }

    /// Completes the requests that are confirmed or have timed out. Call after each step of the
    /// replica, once the step's snapshot is published.
    void completeFinished(long now) {
        cover(mappings.now().fingerprint());
        if (waiting.isEmpty()) {
            return;
        }
        progress.keySet().removeIf(knownPeer -> !owners.knownPeers().state(knownPeer).isUp());
        progress.values().forEach(this::confirm);
        while (!waiting.isEmpty() && !mustWait(waiting.element(), now)) {
            complete(waiting.remove(), now);
        }
        if (waiting.isEmpty()) {
            progress.values().forEach(Barrier::dropPending);
        }
    }

    void abandon(String reason) {
        waiting.forEach(it -> it.result().completeExceptionally(new UnavailableException(reason)));
        waiting.clear();
    }

    private void confirm(Progress knownPeer) {
        while (!knownPeer.pulls.isEmpty()
                && mappings.now().difference(knownPeer.pulls.element()).ahead() == 0) {
            cover(knownPeer.pulls.remove().stream().mapToLong(VersionVectorEntry::hash).sum());
        }
        knownPeer.answers.forEach((fingerprint, requestedAt) -> {
            if (covered.contains(fingerprint)) {
                knownPeer.confirmedAt = later(knownPeer.confirmedAt, requestedAt);
            }
        });
        knownPeer
                .answers
                .values()
                .removeIf(requestedAt -> knownPeer.confirmedAt - requestedAt >= 0);
    }

    private void cover(long fingerprint) {
        covered.addLast(fingerprint);
        if (covered.size() > MAX_FINGERPRINTS) {
            covered.removeFirst();
        }
    }

    private boolean mustWait(Request request, long now) {
        boolean isStarting = firstDeadline - now > 0;
        if (isStarting && request.expectsOthers().getAsBoolean()) {
            return true;
        }
        return unconfirmed(request).stream()
                .filter(it -> isStarting || now - request.at() < waitNanos(it))
                .anyMatch(it -> now - of(it).overdueUntil >= 0);
    }

    private long waitNanos(PeerId knownPeer) {
        return WAIT_NANOS + roundTrips.estimates().to(knownPeer).extraNanos(ROUND_TRIPS);
    }

    private void complete(Request request, long now) {
        List<PeerId> unconfirmed = unconfirmed(request);
        for (PeerId knownPeer : unconfirmed) {
            Progress it = of(knownPeer);
            if (now - it.overdueUntil >= 0) {
                it.overdueUntil = now + OVERDUE_NANOS;
                dropPending(it);
            }
        }
        request.result()
                .complete(
                        owners.all().stream()
                                .filter(it -> unconfirmed.contains(it.id()) || isDown(it))
                                .map(Owner::id)
                                .collect(Collectors.toUnmodifiableSet()));
    }

    /// Whether to report an owner as unconfirmed because it is down. A large mesh does not ask all
    /// peers, so a suspect counts too: suspicion is the earliest sign there that writes may be
    /// missing.
    private boolean isDown(Owner owner) {
        return switch (owners.knownPeers().state(owner.id())) {
            case PeerState.Dead _ -> owner.isOrphaned();
            case PeerState.Suspect _ -> !isSmall();
            case PeerState.Alive _, PeerState.Left _ -> false;
        };
    }

    private List<PeerId> unconfirmed(Request request) {
        return (isSmall() ? owners.all().stream().map(Owner::id) : neighbours.all().stream())
                .filter(it -> owners.knownPeers().state(it).isUp())
                .filter(it -> request.at() - of(it).confirmedAt > VALID_NANOS)
                .sorted()
                .toList();
    }

    private boolean isSmall() {
        return owners.knownPeers().upCount() <= MAX_POLLED;
    }

    private Progress of(PeerId knownPeer) {
        return progress.computeIfAbsent(knownPeer, _ -> new Progress(startedAt - VALID_NANOS - 1));
    }

    private static void dropPending(Progress knownPeer) {
        knownPeer.answers.clear();
        knownPeer.pulls.clear();
    }

    private static long later(long one, long other) {
        return one - other > 0 ? one : other;
    }
}
