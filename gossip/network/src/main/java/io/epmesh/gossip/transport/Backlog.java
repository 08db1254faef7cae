package io.epmesh.gossip.transport;

import io.epmesh.gossip.Limits;
import java.util.concurrent.atomic.AtomicLong;

/// Limits the bytes that wait to be sent, for all connections together. Thread-safe.
public final class Backlog {
    /// Frames of at least this size count as bulk data. They are the full-sized parts of a split
    /// message.
    public static final int BULK_BYTES = Limits.PART_BYTES;

    /// The share of the limit that bulk frames cannot use, so that one slow reader cannot block the
    /// probes to other peers.
    private static final long RESERVED_BYTES = 4 << 20;

    private final AtomicLong bytes = new AtomicLong();
    private final PortCounters counters;

    public Backlog(PortCounters counters) {
        this.counters = counters;
    }

    /// Reserves room for a frame, until [#sent] or [#drop]. If it does not fit, counts the frame as
    /// dropped and returns false.
    public boolean admit(byte[] frame) {
        long limit = Limits.UNSENT_BYTES - (frame.length < BULK_BYTES ? 0 : RESERVED_BYTES);
        if (bytes.addAndGet(frame.length) > limit || frame.length > Connection.MAX_FRAME_BYTES) {
            drop(frame);
            return false;
        }
        return true;
    }

    public void sent(byte[] frame) {
        bytes.addAndGet(-frame.length);
    }

    public void drop(byte[] frame) {
        sent(frame);
        counters.droppedFrames.increment();
    }
}
