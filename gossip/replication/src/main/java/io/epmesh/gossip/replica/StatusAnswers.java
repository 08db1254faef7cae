package io.epmesh.gossip.replica;

import io.epmesh.gossip.Digest;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.status.Difference;
import io.epmesh.gossip.status.PeerReport;
import io.epmesh.gossip.status.Vitals;
import io.epmesh.gossip.wire.Message.Summary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;

/// Collects the answers to one [StatusQueryProtocol]. Owned by the gossip thread.
final class StatusAnswers {
    private final Digest ownDigest;
    private final Vitals ownVitals;
    private final ToLongFunction<PeerId> timeoutNanos;
    private final long startedAt;
    private final Map<PeerId, Answer> answers = new HashMap<>();

    /// What one peer has answered so far.
    private static final class Answer {
        Optional<Digest> digest = Optional.empty();
        Optional<PeerReport.Measurement> measured = Optional.empty();
        boolean isDirect;
        Optional<List<Difference>> ofOwners = Optional.empty();
        Optional<Difference> ofMappings = Optional.empty();

        List<Difference> differences() {
            List<Difference> all = new ArrayList<>(ofOwners.orElse(List.of()));
            ofMappings.ifPresent(all::add);
            return all;
        }
    }

    StatusAnswers(
            Digest ownDigest, Vitals ownVitals, ToLongFunction<PeerId> timeoutNanos, long now) {
        this.ownDigest = ownDigest;
        this.ownVitals = ownVitals;
        this.timeoutNanos = timeoutNanos;
        this.startedAt = now;
    }

    /// This peer's digest when the query started.
    Digest ownDigest() {
        return ownDigest;
    }

    /// Records a direct reply. Any reply counts, even to a probe, until the peer's direct answer to
    /// this query has arrived. That answer also replaces an answer to a poll, since its digest
    /// matches the pulls that the peer sends next.
    void addDirect(PeerId peer, Summary theirs, long now) {
        Answer answer = of(peer);
        if (!answer.isDirect) {
            answer.isDirect = add(peer, theirs, now);
        }
    }

    void addPolled(PeerId peer, Summary theirs, long now) {
        if (!hasVitals(peer)) {
            add(peer, theirs, now);
        }
    }

    /// Records a summary. Returns whether it answers this query, and arrived in time.
    private boolean add(PeerId peer, Summary theirs, long now) {
        Answer answer = of(peer);
        long askedAt = theirs.nonce().orElse(now);
        long took = now - askedAt;
        boolean isCurrent =
                askedAt - startedAt >= 0 && took >= 0 && took <= timeoutNanos.applyAsLong(peer);
        Optional<PeerReport.Measurement> measured =
                theirs.vitals().filter(_ -> isCurrent).map(vitals -> measure(vitals, took, now));
        if (measured.isPresent() || answer.measured.isEmpty()) {
            answer.digest = Optional.of(theirs.digest());
            answer.measured = measured;
        }
        return measured.isPresent();
    }

    /// Computes the round trip and the other peer's clock offset. This peer's wall-clock time is
    /// extrapolated from the start of the query, since reading its vitals again for each answer
    /// would also measure its memory use.
    private PeerReport.Measurement measure(Vitals theirs, long tookNanos, long now) {
        Duration ownClock =
                Duration.ofMillis(ownVitals.wallMillis())
                        .plusNanos(now - tookNanos / 2 - startedAt);
        return new PeerReport.Measurement(
                theirs,
                Duration.ofNanos(tookNanos),
                Duration.ofMillis(theirs.wallMillis()).minus(ownClock));
    }

    void addOwners(PeerId peer, List<Difference> differences) {
        of(peer).ofOwners = Optional.of(differences);
    }

    void addMappings(PeerId peer, Difference difference) {
        of(peer).ofMappings = Optional.of(difference);
    }

    boolean has(PeerId peer) {
        return of(peer).digest.isPresent();
    }

    boolean hasVitals(PeerId peer) {
        return of(peer).measured.isPresent();
    }

    /// Whether the peer's differences are known: it has sent a pull for each section (owners,
    /// mappings) in which its digest differs.
    boolean hasDifferences(PeerId peer) {
        Answer answer = of(peer);
        return answer.digest
                .filter(it -> it.owners() == ownDigest.owners() || answer.ofOwners.isPresent())
                .filter(it ->
                        it.mappings() == ownDigest.mappings() || answer.ofMappings.isPresent())
                .isPresent();
    }

    /// Whether the peer's digest is neither this peer's nor that of one of the others.
    boolean hasNewDigest(PeerId peer, Set<PeerId> others) {
        Optional<Digest> digest = of(peer).digest;
        return !digest.equals(Optional.of(ownDigest))
                && others.stream().noneMatch(other -> of(other).digest.equals(digest));
    }

    /// The status of each peer; empty for a peer that did not answer. If a peer has sent no pull,
    /// its differences are copied from another peer with the same digest.
    Map<PeerId, Optional<PeerReport>> statuses(PeerId self, List<PeerId> peers) {
        Map<Digest, List<Difference>> byDigest = new HashMap<>();
        for (PeerId peer : peers) {
            if (hasDifferences(peer)) {
                byDigest.put(of(peer).digest.orElseThrow(), of(peer).differences());
            }
        }
        byDigest.remove(ownDigest);
        Map<PeerId, Optional<PeerReport>> statuses = new HashMap<>();
        PeerReport.Measurement own =
                new PeerReport.Measurement(ownVitals, Duration.ZERO, Duration.ZERO);
        statuses.put(self, Optional.of(new PeerReport(ownDigest, Optional.of(own), List.of())));
        for (PeerId peer : peers) {
            Answer answer = of(peer);
            List<Difference> pulled = answer.differences();
            statuses.put(
                    peer,
                    answer.digest.map(digest ->
                            new PeerReport(
                                    digest,
                                    answer.measured,
                                    pulled.isEmpty()
                                            ? byDigest.getOrDefault(digest, pulled)
                                            : pulled)));
        }
        return statuses;
    }

    private Answer of(PeerId peer) {
        return answers.computeIfAbsent(peer, _ -> new Answer());
    }
}
