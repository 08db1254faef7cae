package io.epmesh.gossip.membership;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.membership.MemberState.Left;
import java.util.concurrent.TimeUnit;

/// Another peer, as membership sees it.
///
/// @param since when it last came up or went down
/// @param heardAt when it was last heard, by this peer or by one that reported it
public record Member(PeerId id, MemberState state, long since, long heardAt) {
    /// A dead member is reaped after a day: its host may be down for a night.
    private static final long DEAD_NANOS = TimeUnit.DAYS.toNanos(1);

    /// A member that left is remembered until no peer can bring its entries back.
    private static final long LEFT_NANOS = 7 * DEAD_NANOS;

    /// No peer reports on a healthy member, so it may not have been heard for days when it goes
    /// down. At most this much of that silence counts towards its reaping.
    private static final long UNHEARD_NANOS = TimeUnit.MINUTES.toNanos(1);

    public boolean isUp() {
        return state.isUp();
    }

    /// The silence that this peer reports, so that all peers reap the member at about one time.
    public long age(long now) {
        return isUp() ? now - heardAt : Math.min(now - heardAt, now - since + UNHEARD_NANOS);
    }

    boolean isExpired(long now) {
        return !isUp() && age(now) >= (state instanceof Left ? LEFT_NANOS : DEAD_NANOS);
    }
}
