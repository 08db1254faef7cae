package io.epmesh.gossip.transport;

import java.util.concurrent.atomic.LongAdder;

/// Counts what the gossip ports of one peer have done. It outlives a port, which is replaced when
/// the peer's address changes. Thread-safe.
public final class PortCounters {
    final LongAdder dials = new LongAdder();
    final LongAdder deferredDials = new LongAdder();
    final LongAdder droppedFrames = new LongAdder();
    private final LongAdder unsent = new LongAdder();
    private final LongAdder failedJoins = new LongAdder();

    public PortCounters() {}

    public void countUnsent() {
        unsent.increment();
    }

    public void countFailedJoin() {
        failedJoins.increment();
    }

    /// Messages that were too long, or whose peer's address was unknown, or that came before this
    /// peer listened.
    public long unsent() {
        return unsent.sum();
    }

    public long failedJoins() {
        return failedJoins.sum();
    }

    public void countDial() {
        dials.increment();
    }

    public void countDeferredDial() {
        deferredDials.increment();
    }

    /// Connections that this peer has tried to open.
    public long dials() {
        return dials.sum();
    }

    /// Dials that were left for a later frame because the [DialBudget] was spent.
    public long deferredDials() {
        return deferredDials.sum();
    }

    /// Frames that found no connection, or no room in its queue.
    public long droppedFrames() {
        return droppedFrames.sum();
    }
}
