package io.epmesh.gossip.discovery;

import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// Decides when a peer sends a beacon. One beacon is enough for a whole mesh: each peer waits a
/// random time, and restarts its timer when it receives the beacon of another, as in Trickle (RFC
/// 6206). So the number of beacons does not grow with the mesh, and partitions still find each
/// other. Not thread-safe.
final class BeaconTimer {
    /// The first beacons are queries. There are several, since a datagram may be lost.
    private static final int QUERIES = 4;

    private static final long QUERY_NANOS = TimeUnit.MILLISECONDS.toNanos(150);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(4);

    /// The longest delay of an answer, and the shortest time between two answers of one mesh.
    private static final long ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final RandomGenerator random;
    private int queriesLeft = QUERIES;
    private long due;
    private long lastBeaconAt;

    BeaconTimer(RandomGenerator random, long now) {
        this.random = random;
        this.due = now;
        this.lastBeaconAt = now;
    }

    /// The time until the next beacon; 0 or less if it is due.
    long dueIn(long now) {
        return due - now;
    }

    boolean isQuery() {
        return queriesLeft > 0;
    }

    /// This peer or another of its mesh has sent a beacon.
    void beaconSent(long now) {
        queriesLeft = Math.max(0, queriesLeft - 1);
        lastBeaconAt = now;
        long pause = isQuery() ? QUERY_NANOS : INTERVAL_NANOS;
        due = now + pause + random.nextLong(pause);
    }

    void queryReceived(long now) {
        long wait = Math.max(0, lastBeaconAt + ANSWER_NANOS - now);
        if (dueIn(now) > wait + ANSWER_NANOS) {
            due = now + wait + random.nextLong(ANSWER_NANOS);
        }
    }
}
