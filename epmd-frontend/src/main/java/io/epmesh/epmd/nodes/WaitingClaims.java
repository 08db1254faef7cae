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

    private final LinkedHashMap<RegistrationHolder, Waiting> heard = new LinkedHashMap<>();

    /// The claims for which no check has begun. Invariant: they all arrived after the claims that
    /// are under review.
    private final LinkedHashMap<RegistrationHolder, Waiting> unheard = new LinkedHashMap<>();

    void add(Claim claim, long endOfGrace) {
        unheard.put(claim.holder(), new Waiting(claim, endOfGrace));
    }

    void remove(RegistrationHolder holder) {
        heard.remove(holder);
        unheard.remove(holder);
    }

    boolean hasUnheard() {
        return !unheard.isEmpty();
    }

    long nextEndOfGrace() {
        return hasUnheard() ? unheard.firstEntry().getValue().endOfGrace() : Now.NEVER;
    }

    Claim hearNext() {
        Waiting next = unheard.pollFirstEntry().getValue();
        heard.put(next.claim().holder(), next);
        return next.claim();
    }

    boolean isHeard(RegistrationHolder holder) {
        return heard.containsKey(holder);
    }

    List<Claim> heard() {
        return heard.values().stream().map(Waiting::claim).toList();
    }

    /// Puts the claims under review back at the front of the queue. Called when the name changes
    /// hands, because the running checks say nothing about the new holder.
    void reopen() {
        heard.reversed().forEach(unheard::putFirst);
        heard.clear();
    }

    Optional<Claim> takeFirst() {
        reopen();
        return Optional.ofNullable(unheard.pollFirstEntry()).map(it -> it.getValue().claim());
    }
}
