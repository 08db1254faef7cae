package io.epmesh.gossip.wire;

import io.epmesh.gossip.Beat;
import io.epmesh.gossip.Finding;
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
/// @param findings the check results by key; entries without a result were not checked
public record Verdict(Beat at, long round, PeerId verifier, PMap<Key, Finding> findings)
        implements Comparable<Verdict> {
    public static final Verdict NONE =
            new Verdict(Beat.NONE, 0, new PeerId(0, 0), HashTreePMap.<Key, Finding>empty());

    Verdict with(PMap<Key, Finding> found) {
        return new Verdict(at, round, verifier, found);
    }

    public Verdict withoutFindings() {
        return with(NONE.findings());
    }

    public boolean isAfter(Verdict other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(Verdict other) {
        int byBeat = at.compareTo(other.at);
        if (byBeat != 0) {
            return byBeat;
        }
        int byRound = Long.compare(round, other.round);
        return byRound != 0 ? byRound : verifier.compareTo(other.verifier);
    }
}
