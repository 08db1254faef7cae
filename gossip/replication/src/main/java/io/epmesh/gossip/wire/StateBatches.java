package io.epmesh.gossip.wire;

import io.epmesh.gossip.wire.Message.LiveWrite;
import io.epmesh.gossip.wire.Message.WriterState;
import java.util.List;

/// Splits the state of the mappings if it is too large for one message or journal record. That
/// happens only when partitions merge that each accepted writes up to the size limit. The state is
/// split between writers, whose states are independent. A single writer always fits, since no local
/// write is accepted beyond `Limits.MAPPINGS_BYTES`.
public final class StateBatches {
    /// Below the limits of a message and of a journal record.
    static final long BATCH_BYTES = 32 << 20;

    private StateBatches() {}

    public static List<List<WriterState>> of(List<WriterState> states) {
        return Batches.of(states, StateBatches::size, BATCH_BYTES);
    }

    /// Approximate size in bytes.
    public static long size(List<WriterState> states) {
        return states.stream().mapToLong(StateBatches::size).sum();
    }

    private static long size(WriterState state) {
        long bytes = StoredMappingCodec.STATE_BYTES + 8L * state.doomed().size();
        for (LiveWrite write : state.live()) {
            bytes += StoredMappingCodec.LIVE_BYTES + write.bytes();
        }
        return bytes;
    }
}
