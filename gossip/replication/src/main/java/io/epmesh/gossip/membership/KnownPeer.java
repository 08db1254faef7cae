package io.epmesh.gossip.membership;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.membership.PeerState.Dead;
import io.epmesh.gossip.membership.PeerState.Left;
import java.util.concurrent.TimeUnit;

/// Another peer, as membership sees it.
///
/// @param since when it last came up or went down
/// @param heardAt when it was last heard, by this peer or by one that reported it
/// @param downAt for a peer that is down: when this peer saw it go down. If this peer has only a
///   report, the latest time at which the reporter can have seen that
public record KnownPeer(PeerId id, PeerState state, long since, long heardAt, long downAt) {
    /// A dead peer is reaped after a day: its host may be down for a night.
    private static final long DEAD_NANOS = TimeUnit.DAYS.toNanos(1);

    /// A peer that left is remembered until no peer can bring its entries back.
    private static final long LEFT_NANOS = 7 * DEAD_NANOS;

    /// Nobody reports on a healthy peer, so `heardAt` may be days old when a peer goes down. At
    /// most this much of the time before it went down counts towards its removal from the table.
    private static final long UNHEARD_NANOS = TimeUnit.MINUTES.toNanos(1);

    public boolean isUp() {
        return state.isUp();
    }

    /// The nanoseconds since the peer was last heard, as reported to other peers, so that all of
    /// them remove a dead peer at about the same time.
    public long age(long now) {
        return isUp() ? now - heardAt : Math.min(now - heardAt, now - since + UNHEARD_NANOS);
    }

    /// When the peer last gave a sign of life. A dead peer counts as heard until it went down,
    /// because nobody reports on a healthy peer that is not a neighbour. So its silence is never
    /// longer than its outage.
    public long silentSince() {
        return state instanceof Dead && downAt - heardAt > 0 ? downAt : heardAt;
    }

    /// The latest time at which a peer can have gone down, if a report has this `heardAt`. See
    /// [#age].
    static long reportedDownAt(long heardAt, long now) {
        return now - Math.max(0, now - heardAt - UNHEARD_NANOS);
    }

    boolean isExpired(long now) {
        return !isUp() && age(now) >= (state instanceof Left ? LEFT_NANOS : DEAD_NANOS);
    }
}
