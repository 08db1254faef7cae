package io.epmesh.gossip.transport;

import java.util.concurrent.atomic.LongAdder;

/// Counts what the gossip ports of one peer have done. It outlives a port, which is replaced when
/// the peer's address changes. Thread-safe.
public final class PortCounters {
    final LongAdder dials = new LongAdder();
    final LongAdder deferredDials = new LongAdder();
    final LongAdder droppedFrames = new LongAdder();

    public PortCounters() {}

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
