package io.epmesh.gossip.membership;

/// Local health, after Lifeguard (Dadgar, Phillips, Currey; 2017): one multiplier that stretches
/// every timeout while this peer or its neighbours are slow. Time in which this peer did not run
/// counts for no timer. Owned by the gossip thread.
final class Health {
    /// The multiplier needs one step for each this much round-trip time. Also, a pause of this
    /// process counts only if it is longer than this.
    private static final long STEP_NANOS = 200_000_000L;

    private static final int MAX_MULTIPLIER = 8;

    /// Starts at half the maximum, since a new peer has no measurements yet, and many hosts may be
    /// starting at the same time.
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

    /// Lowers the multiplier after a probe that failed because of the network, since such a failure
    /// does not indicate overload.
    void relax() {
        multiplier = Math.max(multiplier - 1, 1);
    }

    /// Detects a pause of this process, which should have run at `due` but runs only `now`. The
    /// pause is taken out of the [#clock] and raises the multiplier, only once even if several
    /// calls report it.
    void resumed(long due, long now) {
        long pause = Math.min(now - due, now - resumedAt);
        if (pause > STEP_NANOS) {
            origin += pause;
            resumedAt = now;
            timedOut();
        }
    }
}
