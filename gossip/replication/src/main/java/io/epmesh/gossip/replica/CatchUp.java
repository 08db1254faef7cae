package io.epmesh.gossip.replica;

import io.epmesh.gossip.entries.Owner;
import io.epmesh.gossip.entries.Owners;
import java.util.OptionalLong;

/// Detects when a peer that has just started has received another peer's whole state. The first
/// entries do not show that, because a state arrives in many messages. Owned by the gossip thread.
final class CatchUp {
    /// A timeout is needed, since two digests may never be equal in a mesh that changes all the
    /// time.
    static final long LIMIT_NANOS = 5_000_000_000L;

    private final Owners owners;
    private OptionalLong firstPeerAt = OptionalLong.empty();
    private boolean isDone;

    CatchUp(Owners owners) {
        this.owners = owners;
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
        isDone =
                isEqual
                        || (firstPeerAt.isPresent()
                                && now - firstPeerAt.getAsLong() >= LIMIT_NANOS);
    }
}
