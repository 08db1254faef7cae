package io.epmesh.gossip.wire;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.base.bytes.MalformedException;
import io.epmesh.gossip.Dot;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.WriterId;
import io.epmesh.gossip.wire.Message.LiveWrite;
import io.epmesh.gossip.wire.Message.WriterState;
import java.util.List;

/// Encodes and decodes mappings, in messages and in the journal.
public final class StoredMappingCodec {
    static final int KEY_BYTES = 2 + 2;
    private static final int DOT_BYTES = 16 + 8;
    private static final int WRITE_BYTES = 1 + DOT_BYTES + KEY_BYTES + 4;
    static final int LIVE_BYTES = 8 + 8 + KEY_BYTES + 2;
    static final int STATE_BYTES = 16 + 8 + 4 + 4;

    /// Upper bound for the length of a list; in practice the remaining bytes limit it.
    static final int MAX_LIST = 1 << 24;

    private StoredMappingCodec() {}

    public static void writes(FieldWriter out, List<MappingWrite> writes) {
        out.u32(writes.size());
        for (MappingWrite write : writes) {
            switch (write) {
                case MappingWrite.Put put ->
                        out.u8(1)
                                .put(put.dot())
                                .put(put.key())
                                .i64(put.wallMillis())
                                .bytes(put.value());
                case MappingWrite.Remove remove -> out.u8(2).put(remove.dot()).put(remove.key());
            }
            out.list(write.superseded(), FieldWriter::put);
        }
    }

    public static List<MappingWrite> writes(FieldReader in) {
        return in.list("writes", MAX_LIST, WRITE_BYTES, StoredMappingCodec::write);
    }

    private static MappingWrite write(FieldReader in) {
        int kind = in.u8("write");
        Dot dot = Dot.read(in);
        Key key = Key.read(in);
        return switch (kind) {
            case 1 ->
                    new MappingWrite.Put(
                            dot,
                            in.i64("time"),
                            key,
                            in.bytes("value", Limits.VALUE_BYTES),
                            superseded(in));
            case 2 -> new MappingWrite.Remove(dot, key, superseded(in));
            default -> throw new MalformedException("write: " + kind + " (expected: 1, 2)");
        };
    }

    private static List<Dot> superseded(FieldReader in) {
        return in.list("superseded", Limits.SUPERSEDED, DOT_BYTES, Dot::read);
    }

    public static void states(FieldWriter out, List<WriterState> states) {
        out.u32(states.size());
        for (WriterState state : states) {
            out.put(state.writer()).i64(state.counter()).u32(state.live().size());
            for (LiveWrite live : state.live()) {
                out.i64(live.counter()).i64(live.wallMillis()).put(live.key()).bytes(live.value());
            }
            out.list(state.doomed(), FieldWriter::i64);
        }
    }

    public static List<WriterState> states(FieldReader in) {
        return in.list("writers", MAX_LIST, STATE_BYTES, StoredMappingCodec::state);
    }

    private static WriterState state(FieldReader in) {
        return new WriterState(
                WriterId.read(in),
                in.i64("counter", 0),
                in.list("live", MAX_LIST, LIVE_BYTES, StoredMappingCodec::live),
                in.list("doomed", MAX_LIST, 8, it -> it.i64("counter", 1)));
    }

    private static LiveWrite live(FieldReader in) {
        return new LiveWrite(
                in.i64("counter", 1),
                in.i64("time"),
                Key.read(in),
                in.bytes("value", Limits.VALUE_BYTES));
    }
}
