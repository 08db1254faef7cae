package io.epmesh.gossip.membership;

/// Local health, after Lifeguard (Dadgar, Phillips, Currey; 2017): one multiplier that stretches
/// every timeout while this peer or its neighbours are slow. Time in which this peer did not run
/// counts for no timer. Owned by the gossip thread.
final class Health {
    /// The round trip that each step of the multiplier allows for. A shorter pause is ignored.
    private static final long STEP_NANOS = 200_000_000L;

    private static final int MAX_MULTIPLIER = 8;

    /// A peer that starts has measured nothing, and many hosts may be starting with it.
    private int multiplier = MAX_MULTIPLIER / 2;

    private long origin;
    private long resumedAt;

    Health(long now) {
        this.origin = now;
        this.resumedAt = now;
    }

    int multiplier() {
        return multiplier;
    }

    /// How long this peer has been running, without its pauses. All timers use this clock.
    long clock(long now) {
        return now - origin;
    }

    long scale(long nanos) {
        return nanos * multiplier;
    }

    /// The time on the [#clock] at which a timeout ends that starts now.
    long deadline(long timeout, long now) {
        return clock(now) + scale(timeout);
    }

    /// Moves the multiplier one step towards what a round trip needs, so one outlier changes
    /// little.
    void measured(long roundTrip) {
        long needed = Math.clamp(Math.ceilDiv(roundTrip, STEP_NANOS), 1, MAX_MULTIPLIER);
        multiplier += Long.signum(needed - multiplier);
    }

    /// A probe has timed out although the network reported no failure.
    void timedOut() {
        multiplier = Math.min(multiplier + 1, MAX_MULTIPLIER);
    }

    /// A probe has failed because of the network, which is no sign of load.
    void relax() {
        multiplier = Math.max(multiplier - 1, 1);
    }

    /// This peer should have run at `due`. A pause counts once, however often it is noticed.
    void resumed(long due, long now) {
        long pause = Math.min(now - due, now - resumedAt);
        if (pause > STEP_NANOS) {
            origin += pause;
            resumedAt = now;
            timedOut();
        }
    }
}
