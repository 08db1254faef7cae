package io.epmesh.gossip.mappings;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.base.bytes.MalformedException;
import io.epmesh.gossip.wire.MappingWrite;
import io.epmesh.gossip.wire.Message.WriterState;
import io.epmesh.gossip.wire.StoredMappingCodec;
import java.util.List;

/// The format of the journal's records: a type byte, then writes or states as in gossip messages.
/// The types have their own append-only list.
public final class JournalCodec {
    private static final int WRITES = 1;
    private static final int STATES = 2;

    private JournalCodec() {}

    public static byte[] writes(List<MappingWrite> writes) {
        FieldWriter out = new FieldWriter().u8(WRITES);
        StoredMappingCodec.writes(out, writes);
        return out.toArray();
    }

    public static byte[] states(List<WriterState> states) {
        FieldWriter out = new FieldWriter().u8(STATES);
        StoredMappingCodec.states(out, states);
        return out.toArray();
    }

    /// Applies a journal record. A write is skipped if earlier writes of its writer are missing, as
    /// happens when a crash loses records that were not synced. Another peer will send both the
    /// missing and the skipped writes again.
    ///
    /// @throws MalformedException if this version cannot read the record
    public static Mappings replay(Mappings before, byte[] record) {
        try {
            return replay(before, new FieldReader(record));
        } catch (IllegalArgumentException e) {
            throw new MalformedException("journal record: " + e.getMessage());
        }
    }

    private static Mappings replay(Mappings before, FieldReader in) {
        int type = in.u8("type");
        return switch (type) {
            case WRITES -> before.take(StoredMappingCodec.writes(in), _ -> {}, (_, _) -> {});
            case STATES -> before.merge(StoredMappingCodec.states(in), _ -> {});
            default ->
                    throw new MalformedException(
                            "journal record type: %d (expected: 1, 2)".formatted(type));
        };
    }
}
