package io.epmesh.gossip.wire;

import io.epmesh.gossip.EntryCheckResult;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// The result of one peer's verification of the entries of an owner that is down. A later
/// verification replaces an earlier one as a whole. It is discarded as soon as the owner is living
/// again.
///
/// @param at the owner's last heartbeat that the verifier knew
/// @param round rises by a random step with each verification; 0 means that there was none
/// @param verifier the peer that checked
/// @param checkResults the check results by key; entries without a result were not checked
public record VerificationResult(
        Heartbeat at, long round, PeerId verifier, PMap<Key, EntryCheckResult> checkResults)
        implements Comparable<VerificationResult> {
    public static final VerificationResult NONE =
            new VerificationResult(
                    Heartbeat.NONE,
                    0,
                    new PeerId(0, 0),
                    HashTreePMap.<Key, EntryCheckResult>empty());

    VerificationResult with(PMap<Key, EntryCheckResult> found) {
        return new VerificationResult(at, round, verifier, found);
    }

    public VerificationResult withoutCheckResults() {
        return with(NONE.checkResults());
    }

    public boolean isAfter(VerificationResult other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(VerificationResult other) {
        int byHeartbeat = at.compareTo(other.at);
        if (byHeartbeat != 0) {
            return byHeartbeat;
        }
        int byRound = Long.compare(round, other.round);
        return byRound != 0 ? byRound : verifier.compareTo(other.verifier);
    }
}
