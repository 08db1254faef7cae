package io.epmesh.epmd.nodes;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/// The claims that wait for one name, first come, first served.
///
/// A claim is *heard* from the moment at which a check of the holder begins. Only that check may
/// refuse it: an earlier one may have seen a node that ended before the claim was made.
final class WaitingClaims {
    private record Waiting(Claim claim, long endOfGrace) {}

    private final LinkedHashMap<RegistrationHolder, Waiting> heard = new LinkedHashMap<>();

    /// Invariant: all came after those that are heard.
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

    /// The name has another holder, about which the open checks say nothing.
    void reopen() {
        heard.reversed().forEach(unheard::putFirst);
        heard.clear();
    }

    Optional<Claim> takeFirst() {
        reopen();
        return Optional.ofNullable(unheard.pollFirstEntry()).map(it -> it.getValue().claim());
    }
}
