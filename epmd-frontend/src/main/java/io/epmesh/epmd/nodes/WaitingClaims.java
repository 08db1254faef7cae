package io.epmesh.epmd.nodes;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/// The claims (requests to register) that wait for one name, first come, first served.
///
/// A claim is *under review* once a liveness check of the name's current node has begun after the
/// claim arrived. Only that check may refuse the claim: an earlier check may have seen a node that
/// exited before the claim was made.
final class WaitingClaims {
    private record Waiting(Claim claim, long endOfGrace) {}

    private final LinkedHashMap<RegistrationHolder, Waiting> underReview = new LinkedHashMap<>();

    /// The claims for which no check has begun. Invariant: they all arrived after the claims that
    /// are under review.
    private final LinkedHashMap<RegistrationHolder, Waiting> queued = new LinkedHashMap<>();

    void add(Claim claim, long endOfGrace) {
        queued.put(claim.holder(), new Waiting(claim, endOfGrace));
    }

    void remove(RegistrationHolder holder) {
        underReview.remove(holder);
        queued.remove(holder);
    }

    boolean hasQueued() {
        return !queued.isEmpty();
    }

    long nextEndOfGrace() {
        return hasQueued() ? queued.firstEntry().getValue().endOfGrace() : Now.NEVER;
    }

    Claim beginNextReview() {
        Waiting next = queued.pollFirstEntry().getValue();
        underReview.put(next.claim().holder(), next);
        return next.claim();
    }

    boolean isUnderReview(RegistrationHolder holder) {
        return underReview.containsKey(holder);
    }

    List<Claim> underReview() {
        return underReview.values().stream().map(Waiting::claim).toList();
    }

    /// Puts the claims under review back at the front of the queue. Called when the name changes
    /// hands, because the running checks say nothing about the new holder.
    void reopen() {
        underReview.reversed().forEach(queued::putFirst);
        underReview.clear();
    }

    Optional<Claim> takeFirst() {
        reopen();
        return Optional.ofNullable(queued.pollFirstEntry()).map(it -> it.getValue().claim());
    }
}
