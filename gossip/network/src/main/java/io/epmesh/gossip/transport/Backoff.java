package io.epmesh.gossip.transport;

import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// The pause before an address is dialled again. It doubles with each failure, since a busy host
/// fails more handshakes the more there are. It does no I/O, so the simulator runs it too. Owned by
/// the event loop.
public final class Backoff {
    static final long FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(2);

    private long failedAt;
    private long limit;
    private long pause;

    /// Starts without a pause.
    public Backoff() {}

    public boolean isOver(long now) {
        return pause == 0 || now - failedAt > pause;
    }

    /// Starts the next pause.
    ///
    /// @param random shortens the pause by up to half. The remote peer limits the handshakes from
    ///   one IP address, so peers behind one NAT may have evicted each other's handshakes, and
    ///   would do so again if they retried at the same time
    public void failed(RandomGenerator random, long now) {
        failedAt = now;
        limit = Math.clamp(2 * limit, FIRST_NANOS, MAX_NANOS);
        pause = random.nextLong(limit / 2, limit);
    }

    void reset() {
        limit = 0;
        pause = 0;
    }

    /// Cuts the pause to its initial length. Call this when the peer at the address is known to be
    /// running, so that the next attempt may succeed.
    public void shorten() {
        limit = Math.min(limit, FIRST_NANOS);
        pause = Math.min(pause, FIRST_NANOS);
    }
}
