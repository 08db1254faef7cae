package io.epmesh.gossip.wire;

import io.epmesh.gossip.Dot;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.wire.Message.LiveWrite;
import io.epmesh.gossip.wire.Message.WriterState;
import java.util.List;

/// Encodes and decodes mappings, in messages and in the journal.
public final class MappingCodec {
    static final int KEY_BYTES = 2 + 2;
    private static final int DOT_BYTES = 16 + 8;
    private static final int WRITE_BYTES = 1 + DOT_BYTES + KEY_BYTES + 4;
    static final int LIVE_BYTES = 8 + 8 + KEY_BYTES + 2;
    static final int STATE_BYTES = 16 + 8 + 4 + 4;

    /// Upper bound for the length of a list; in practice the remaining bytes limit it.
    static final int MAX_LIST = 1 << 24;

    private MappingCodec() {}

    public static void writes(WireWriter out, List<MappingWrite> writes) {
        out.u32(writes.size());
        for (MappingWrite write : writes) {
            switch (write) {
                case MappingWrite.Put put ->
                        out.u8(1)
                                .dot(put.dot())
                                .key(put.key())
                                .i64(put.wallMillis())
                                .bytes(put.value());
                case MappingWrite.Remove remove -> out.u8(2).dot(remove.dot()).key(remove.key());
            }
            out.u32(write.superseded().size());
            write.superseded().forEach(out::dot);
        }
    }

    public static List<MappingWrite> writes(WireReader in) throws MalformedMessageException {
        return in.list(MAX_LIST, WRITE_BYTES, MappingCodec::write);
    }

    private static MappingWrite write(WireReader in) throws MalformedMessageException {
        int kind = in.u8();
        Dot dot = in.dot();
        Key key = in.key();
        return switch (kind) {
            case 1 ->
                    new MappingWrite.Put(
                            dot, in.i64(), key, in.bytes(Limits.VALUE_BYTES), superseded(in));
            case 2 -> new MappingWrite.Remove(dot, key, superseded(in));
            default -> throw new MalformedMessageException("write: " + kind + " (expected: 1, 2)");
        };
    }

    private static List<Dot> superseded(WireReader in) throws MalformedMessageException {
        return in.list(Limits.SUPERSEDED, DOT_BYTES, WireReader::dot);
    }

    public static void states(WireWriter out, List<WriterState> states) {
        out.u32(states.size());
        for (WriterState state : states) {
            out.writer(state.writer()).i64(state.counter()).u32(state.live().size());
            for (LiveWrite live : state.live()) {
                out.i64(live.counter()).i64(live.wallMillis()).key(live.key()).bytes(live.value());
            }
            out.u32(state.doomed().size());
            state.doomed().forEach(out::i64);
        }
    }

    public static List<WriterState> states(WireReader in) throws MalformedMessageException {
        return in.list(
                MAX_LIST,
                STATE_BYTES,
                r ->
                        new WriterState(
                                r.writer(),
                                r.count64("counter"),
                                r.list(
                                        MAX_LIST,
                                        LIVE_BYTES,
                                        live ->
                                                new LiveWrite(
                                                        live.counter(),
                                                        live.i64(),
                                                        live.key(),
                                                        live.bytes(Limits.VALUE_BYTES))),
                                r.list(MAX_LIST, 8, WireReader::counter)));
    }
}
