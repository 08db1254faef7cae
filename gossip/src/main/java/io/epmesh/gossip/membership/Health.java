package io.epmesh.gossip.membership;

/// How far this peer can trust its own timers, after Lifeguard (Dadgar, Phillips, Currey; 2017).
/// Slow links and a busy host raise one multiplier that stretches every timeout. Time in which this
/// peer did not run counts for no timer. Owned by the gossip thread.
final class Health {
    /// Round trips up to this leave the multiplier at 1. A shorter hold-up is ignored.
    private static final long PROMPT_NANOS = 200_000_000L;

    private static final int MAX_MULTIPLIER = 4;

    /// Smoothed with a gain of 1/8, as in TCP, so that one late answer changes little.
    private long roundTrip;

    private long origin;
    private long resumedAt;

    Health(long now) {
        this.origin = now;
        this.resumedAt = now;
    }

    /// How long this peer has been running, without its hold-ups. All timers use this clock.
    long clock(long now) {
        return now - origin;
    }

    long scale(long nanos) {
        return (long) (nanos * Math.max(1, (double) roundTrip / PROMPT_NANOS));
    }

    /// The time on the [#clock] at which a timeout ends that starts now.
    long deadline(long timeout, long now) {
        return clock(now) + scale(timeout);
    }

    void measured(long nanos) {
        roundTrip += (Math.clamp(nanos, 0, MAX_MULTIPLIER * PROMPT_NANOS) - roundTrip) / 8;
    }

    /// This peer should have run at `due`. A hold-up counts once, however often it is noticed.
    void heldUp(long due, long now) {
        long nanos = Math.min(now - due, now - resumedAt);
        if (nanos > PROMPT_NANOS) {
            origin += nanos;
            resumedAt = now;
            measured(nanos);
        }
    }
}
