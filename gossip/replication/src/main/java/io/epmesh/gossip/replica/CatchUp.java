package io.epmesh.gossip.replica;

import io.epmesh.gossip.entries.Owner;
import io.epmesh.gossip.entries.Owners;
import io.epmesh.gossip.membership.RoundTripMeter;
import java.util.OptionalLong;

/// Detects when a peer that has just started has received another peer's whole state. The first
/// entries do not show that, because a state arrives in many messages. Owned by the gossip thread.
final class CatchUp {
    /// A timeout is needed, since two digests may never be equal in a mesh that changes all the
    /// time.
    static final long LIMIT_NANOS = 5_000_000_000L;

    /// One round trip for the digests, and one for the state.
    private static final int ROUND_TRIPS = 2;

    private final Owners owners;
    private final RoundTripMeter roundTrips;
    private OptionalLong firstPeerAt = OptionalLong.empty();
    private boolean isDone;

    CatchUp(Owners owners, RoundTripMeter roundTrips) {
        this.owners = owners;
        this.roundTrips = roundTrips;
    }

    /// Whether this peer has caught up. Once true, the result stays true.
    boolean isDone() {
        return isDone;
    }

    /// Another peer has sent its digest.
    void compared(boolean isEqual, long now) {
        if (isDone) {
            return;
        }
        if (firstPeerAt.isEmpty() && owners.all().stream().anyMatch(Owner::isLiving)) {
            firstPeerAt = OptionalLong.of(now);
        }
        long limit = LIMIT_NANOS + roundTrips.estimates().slowest().extraNanos(ROUND_TRIPS);
        isDone = isEqual || (firstPeerAt.isPresent() && now - firstPeerAt.getAsLong() >= limit);
    }
}
