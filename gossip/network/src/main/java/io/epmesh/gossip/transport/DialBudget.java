package io.epmesh.gossip.transport;

import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// A token bucket for all dials of one peer, with time as its tokens. A dial costs twice as much
/// for each of this peer's handshakes that is still running. So the peer dials less when hosts are
/// too busy to finish handshakes, while hosts that do not answer at all cost little. It does no
/// I/O, so the simulator runs it too. Owned by the event loop.
public final class DialBudget {
    private static final long MIN_COST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /// Limits the cost to 1.6 s, since handshakes with frozen peers run for a long time.
    private static final int MAX_DOUBLINGS = 5;

    /// Enough to dial all neighbours and a few seeds at once.
    private static final long CAPACITY_NANOS = 20 * MIN_COST_NANOS;

    private final RandomGenerator random;

    /// When the bucket will be full again.
    private long fullAt;

    /// Starts with a full bucket.
    ///
    /// @param random varies the costs, so that peers that started together do not dial in step
    public DialBudget(RandomGenerator random, long now) {
        this.random = random;
        this.fullAt = now;
    }

    /// Pays for one dial, unless the bucket is empty.
    ///
    /// @param handshakes connections that this peer has dialled, and whose TLS is not done
    public boolean tryAcquire(int handshakes, long now) {
        long spent = Math.max(0, fullAt - now);
        if (spent >= CAPACITY_NANOS) {
            return false;
        }
        long cost = MIN_COST_NANOS << Math.min(handshakes, MAX_DOUBLINGS);
        fullAt = now + spent + random.nextLong(cost / 2, cost * 3 / 2);
        return true;
    }
}
