package io.epmesh.gossip.replica;

import io.epmesh.gossip.Digest;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.StateVersion;
import io.epmesh.gossip.UnavailableException;
import io.epmesh.gossip.entries.Owner;
import io.epmesh.gossip.entries.Owners;
import io.epmesh.gossip.mappings.MappingReplica;
import io.epmesh.gossip.membership.Membership;
import io.epmesh.gossip.membership.Neighbours;
import io.epmesh.gossip.membership.RoundTripMeter;
import io.epmesh.gossip.status.Difference;
import io.epmesh.gossip.status.PeerReport;
import io.epmesh.gossip.status.Reach;
import io.epmesh.gossip.status.Vitals;
import io.epmesh.gossip.wire.Message.MappingsPull;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.OwnersPull;
import io.epmesh.gossip.wire.Message.PeerSummary;
import io.epmesh.gossip.wire.Message.Poll;
import io.epmesh.gossip.wire.Message.PollAnswer;
import io.epmesh.gossip.wire.Message.Summary;
import io.epmesh.gossip.wire.Outbox;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Queries the status of other peers, and answers their queries. Owned by the gossip thread.
///
/// ```
/// A → B    Summary     its digests, a nonce: the time by A's monotonic clock, to be returned
/// B → A    Summary     its digests, the nonce, its vitals
/// B → A    …Pull       where the digests differ: the versions of all that B holds
/// ```
///
/// The pulls are those of [AntiEntropy], which are sent anyway. They show what each peer lacks.
///
/// Only neighbours are asked like this, since any other peer would need a new connection. The
/// others get a [poll][Polls]. Whatever the size and the health of the mesh, one query sends two
/// polls at most, and asks at most [#DETAIL_REQUESTS] + [#RETRY_REQUESTS] other peers directly.
/// Queries run independently of each other, so the caller must limit their rate.
public final class StatusQueryProtocol {
    /// How long a query waits for the answer of a peer on a fast link. It allows for the wait
    /// before the retry, plus a round trip of a second that was not measured yet.
    public static final long TIMEOUT_NANOS = 1_500_000_000L;

    /// One round trip for a poll, and one for the direct request that may follow its answer.
    private static final int ROUND_TRIPS = 2;

    /// After this time, peers that have not answered are asked again by the other method:
    /// neighbours by a poll, other peers directly.
    private static final long RETRY_NANOS = 300_000_000L;

    /// The maximum number of direct requests in a retry. If more peers than this miss a poll, the
    /// mesh is probably busy, and handshakes would add to its load.
    private static final int RETRY_REQUESTS = 8;

    /// The maximum number of peers that are asked directly to learn how their state differs, which
    /// the answer to a poll does not show. Peers with equal digests have the same differences, so
    /// one peer is asked for each digest that no neighbour has.
    private static final int DETAIL_REQUESTS = 4;

    private final PeerId self;
    private final Owners owners;
    private final Neighbours neighbours;
    private final RoundTripMeter roundTrips;
    private final Polls polls;
    private final Barrier barrier;
    private final MappingReplica mappings;
    private final AntiEntropy antiEntropy;
    private final Outbox outbox;
    private final Supplier<Vitals> vitals;
    private final List<Round> rounds = new ArrayList<>();

    StatusQueryProtocol(
            Owners owners,
            Membership membership,
            MappingReplica mappings,
            AntiEntropy antiEntropy,
            Outbox outbox,
            Supplier<Vitals> vitals,
            long now) {
        this.self = owners.self();
        this.owners = owners;
        this.neighbours = membership.neighbours();
        this.roundTrips = membership.roundTrips();
        this.polls = new Polls(self, membership.broadcast(), outbox);
        this.mappings = mappings;
        this.antiEntropy = antiEntropy;
        this.outbox = outbox;
        this.vitals = vitals;
        this.barrier =
                new Barrier(
                        owners,
                        membership,
                        mappings,
                        polls,
                        (peer, at) -> outbox.send(peer, request(antiEntropy.digest(), at)),
                        now);
    }

    /// {@return the read barrier, which uses the same request and answer messages as status
    /// queries}
    public Barrier barrier() {
        return barrier;
    }

    /// Starts a status query.
    ///
    /// @param result gets the status of this peer and of the living peers that `reach` selects,
    ///   empty for peers that did not answer; completed by [#completeFinished] or [#abandon]
    public void start(
            Reach reach, CompletableFuture<Map<PeerId, Optional<PeerReport>>> result, long now) {
        List<PeerId> asked =
                switch (reach) {
                    case NEIGHBOURS -> List.copyOf(neighbours.all());
                    case MESH ->
                            owners.all().stream()
                                    .filter(Owner::isLiving)
                                    .map(Owner::id)
                                    .sorted()
                                    .toList();
                };
        Round round = new Round(asked, result, now);
        rounds.add(round);
        neighbours.all().forEach(peer -> round.askDirectly(peer, now));
        polls.send(now, asked.stream().filter(peer -> !round.direct.contains(peer)).toList());
        round.mayRetry = reach == Reach.MESH;
    }

    /// Completes the queries that have all their answers, or have timed out. Call after each step
    /// of the replica.
    public void completeFinished(long now) {
        barrier.completeFinished(now);
        for (Round round : List.copyOf(rounds)) {
            if (now - round.deadline(now) >= 0 || round.isComplete()) {
                rounds.remove(round);
                round.result.complete(round.answers.statuses(self, round.living()));
            }
        }
    }

    /// Fails all running queries with an [UnavailableException].
    public void abandon(String reason) {
        rounds.forEach(it -> it.result.completeExceptionally(new UnavailableException(reason)));
        rounds.clear();
        barrier.abandon(reason);
    }

    void tick(long now) {
        rounds.forEach(round -> round.tick(now));
        barrier.tick(now);
    }

    long nextTickIn(long now) {
        long in = barrier.nextTickIn();
        for (Round round : rounds) {
            in = Math.min(in, round.nextTickIn(now));
        }
        return in;
    }

    void heard(PeerId sender, Summary theirs, long now) {
        if (theirs.answerWanted()) {
            theirs.nonce().ifPresent(request -> outbox.send(sender, answer(request)));
        } else {
            measure(sender, theirs, now);
            rounds.forEach(round -> round.answers.addDirect(sender, theirs, now));
            barrier.answered(sender, theirs, now);
        }
    }

    void heard(PeerId sender, Poll poll, long now) {
        if (polls.received(sender, poll, now)) {
            polls.sendBack(new PollAnswer(poll.origin(), self, answer(poll.nonce())));
        }
    }

    void heard(PollAnswer answer, long now) {
        if (answer.origin().equals(self)) {
            measure(answer.knownPeer(), answer.summary(), now);
            rounds.forEach(round -> round.polled(answer.knownPeer(), answer.summary(), now));
            barrier.answered(answer.knownPeer(), answer.summary(), now);
        } else {
            polls.sendBack(answer);
        }
    }

    void heard(PeerId sender, OwnersPull pull, long now) {
        if (pull.all()) {
            rounds.forEach(it -> it.answers.addOwners(sender, differences(pull.summaries(), now)));
        }
    }

    void heard(PeerId sender, MappingsPull pull) {
        barrier.pulled(sender, pull.summaries());
        rounds.forEach(
                it -> it.answers.addMappings(sender, mappings.now().difference(pull.summaries())));
    }

    private void measure(PeerId peer, Summary answer, long now) {
        answer.nonce().ifPresent(askedAt -> roundTrips.measured(peer, now - askedAt, now));
    }

    private long timeoutNanos(PeerId peer) {
        return TIMEOUT_NANOS + roundTrips.estimates().to(peer).extraNanos(ROUND_TRIPS);
    }

    private static Summary request(Digest digest, long now) {
        return new Summary(true, digest, Optional.of(now), Optional.empty());
    }

    private Summary answer(long request) {
        return new Summary(
                false, antiEntropy.digest(), Optional.of(request), Optional.of(vitals.get()));
    }

    private List<Difference> differences(List<PeerSummary> summaries, long now) {
        Map<PeerId, PeerSummary> here = byOwner(antiEntropy.peerSummaries(now));
        Map<PeerId, PeerSummary> there = byOwner(summaries);
        Set<PeerId> all = new TreeSet<>(here.keySet());
        all.addAll(there.keySet());
        List<Difference> differences = new ArrayList<>();
        for (PeerId owner : all) {
            Optional<PeerSummary> ours = Optional.ofNullable(here.get(owner));
            Optional<PeerSummary> theirs = Optional.ofNullable(there.get(owner));
            StateVersion held = ours.map(PeerSummary::stateVersion).orElse(StateVersion.NONE);
            StateVersion known = theirs.map(PeerSummary::stateVersion).orElse(StateVersion.NONE);
            long missing = changes(known, held);
            long ahead = changes(held, known);
            if (missing > 0 || ahead > 0 || !agreeOnStatus(ours, theirs)) {
                differences.add(new Difference(Optional.of(owner), missing, ahead));
            }
        }
        return differences;
    }

    private static Map<PeerId, PeerSummary> byOwner(List<PeerSummary> summaries) {
        Map<PeerId, PeerSummary> byOwner = new HashMap<>();
        summaries.forEach(peerSummary -> byOwner.put(peerSummary.owner(), peerSummary));
        return byOwner;
    }

    /// The number of changes from one state version to a later version. If the incarnations differ,
    /// only the changes of the later incarnation count.
    private static long changes(StateVersion from, StateVersion to) {
        if (!to.isAfter(from)) {
            return 0;
        }
        return to.isLeft()
                ? 1
                : to.version() - (to.incarnation() == from.incarnation() ? from.version() : 0);
    }

    /// Whether both peers agree on an owner's liveness, quarantine and verification. Both summaries
    /// must have the same state version.
    private boolean agreeOnStatus(Optional<PeerSummary> ours, Optional<PeerSummary> theirs) {
        if (ours.isEmpty() || theirs.isEmpty() || ours.get().stateVersion().isLeft()) {
            return true;
        }
        PeerId owner = ours.get().owner();
        boolean living =
                owner.equals(self) || owners.find(owner).filter(Owner::isLiving).isPresent();
        return living != theirs.get().is(Mark.SUSPECTED)
                && ours.get().is(Mark.QUARANTINED) == theirs.get().is(Mark.QUARANTINED)
                && ours.get().verification().compareTo(theirs.get().verification()) == 0;
    }

    /// One running status query.
    private final class Round {
        final List<PeerId> asked;
        final CompletableFuture<Map<PeerId, Optional<PeerReport>>> result;
        final long startedAt;
        final StatusAnswers answers;

        /// The peers that were asked directly, rather than only by a poll.
        final Set<PeerId> direct = new HashSet<>();

        int detailRequests;
        boolean mayRetry;
        boolean hasTimedOut;

        Round(
                List<PeerId> asked,
                CompletableFuture<Map<PeerId, Optional<PeerReport>>> result,
                long now) {
            this.asked = asked;
            this.result = result;
            this.startedAt = now;
            this.answers =
                    new StatusAnswers(
                            antiEntropy.digest(),
                            vitals.get(),
                            StatusQueryProtocol.this::timeoutNanos,
                            now);
        }

        /// Sends the digest that this peer had when the query started. Answers are compared with
        /// the same digest, so a pull follows exactly those answers that differ from it.
        void askDirectly(PeerId peer, long now) {
            direct.add(peer);
            outbox.send(peer, request(answers.ownDigest(), now));
        }

        boolean mayAskDirectly(PeerId peer) {
            return !direct.contains(peer) && !neighbours.unreachable().contains(peer);
        }

        void polled(PeerId peer, Summary theirs, long now) {
            answers.addPolled(peer, theirs, now);
            if (detailRequests < DETAIL_REQUESTS
                    && mayAskDirectly(peer)
                    && answers.hasNewDigest(peer, direct)
                    && asked.contains(peer)) {
                detailRequests++;
                askDirectly(peer, now);
            }
        }

        void tick(long now) {
            hasTimedOut = now - deadline(now) >= 0;
            if (mayRetry && !hasTimedOut && now - startedAt >= RETRY_NANOS) {
                mayRetry = false;
                List<PeerId> missing = living().stream().filter(it -> !answers.has(it)).toList();
                polls.send(now, missing.stream().filter(direct::contains).toList());
                missing.stream()
                        .filter(this::mayAskDirectly)
                        .limit(RETRY_REQUESTS)
                        .toList()
                        .forEach(peer -> askDirectly(peer, now));
            }
        }

        long nextTickIn(long now) {
            return hasTimedOut
                    ? Long.MAX_VALUE
                    : (mayRetry ? startedAt + RETRY_NANOS : deadline(now)) - now;
        }

        /// When to check for a timeout: after that of a fast link, and then after that of the
        /// slowest peer whose answer is still missing.
        long deadline(long now) {
            if (now - startedAt < TIMEOUT_NANOS) {
                return startedAt + TIMEOUT_NANOS;
            }
            return startedAt
                    + living().stream()
                            .filter(peer -> !isComplete(peer))
                            .mapToLong(StatusQueryProtocol.this::timeoutNanos)
                            .max()
                            .orElse(TIMEOUT_NANOS);
        }

        List<PeerId> living() {
            return asked.stream().filter(this::isLiving).toList();
        }

        boolean isLiving(PeerId peer) {
            return owners.find(peer).filter(Owner::isLiving).isPresent();
        }

        boolean isComplete() {
            return asked.stream().allMatch(peer -> isComplete(peer) || !isLiving(peer));
        }

        boolean isComplete(PeerId peer) {
            return answers.hasVitals(peer)
                    && (!direct.contains(peer) || answers.hasDifferences(peer));
        }
    }
}
