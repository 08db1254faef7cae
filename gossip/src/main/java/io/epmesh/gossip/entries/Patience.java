package io.epmesh.gossip.entries;

/// How long this peer waits for others. It follows the time that answers take, like the
/// retransmission timer of TCP, so a mesh that is short of processor time does not spend the rest
/// on questions. Owned by the gossip thread.
final class Patience {
    /// Each answer counts this part of the estimate, so one late answer changes little.
    private static final int SHARE = 8;

    /// How often the usual answer may be exceeded before a peer is in doubt.
    private static final int TIMES = 4;

    /// An answer that is later counts as this late. So a host that vanishes just after a cut, when
    /// all answers were late, is still noticed in time.
    private static final long LATEST_NANOS = 500_000_000L;

    private long usual;

    /// A peer has answered after `nanos`.
    void answered(long nanos) {
        usual += (Math.min(nanos, LATEST_NANOS) - usual) / SHARE;
    }

    /// Whether answers take so long that further questions, to find out why, would do harm.
    boolean isTried() {
        return usual > LATEST_NANOS / 2;
    }

    /// Extends a time that is right while answers take less than an eighth of a second.
    long extend(long nanos) {
        return Math.max(nanos, nanos / 1_000 * (TIMES * usual) / (Liveness.ANSWER_NANOS / 1_000));
    }
}
