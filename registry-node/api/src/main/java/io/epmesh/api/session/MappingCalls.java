package io.epmesh.api.session;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.gossip.MappingGrowth;
import io.epmesh.gossip.MappingSpace;
import io.epmesh.names.MappingEntry;
import java.time.Instant;
import java.util.Optional;

/// The requests that read and write mappings.
public final class MappingCalls {
    private static final Codec<MappingEntry> MAPPING =
            new Codec<>(MappingCodec::entry, MappingCodec::entry);

    private static final Codec<MappingSpace> SPACE =
            new Codec<>(
                    (out, it) -> out.i64(it.mappings()).i64(it.bytes()),
                    in -> new MappingSpace(in.i64("mappings"), in.i64("bytes")));

    private static final Codec<MappingGrowth> GROWTH =
            new Codec<>(
                    (out, it) -> {
                        SPACE.writer().accept(out, it.room());
                        out.list(it.edits(), SPACE.writer());
                    },
                    in ->
                            new MappingGrowth(
                                    SPACE.reader().apply(in), in.list("growth", SPACE.reader())));

    public static final Call<Query, Part<MappingEntry>> LIST =
            Call.of(4, Rights.READER, Query.CODEC, MAPPING.parts("mappings")).afterBarrier();

    public static final Call<SentMapping, Nothing> ADD =
            Call.of(5, Rights.OPERATOR, MappingCodec.single(false), Codec.EMPTY).afterBarrier();

    /// Adds a mapping that other hosts prefer to the node's registration.
    public static final Call<SentMapping, Nothing> OVERRIDE =
            Call.of(12, Rights.OPERATOR, MappingCodec.single(true), Codec.EMPTY).afterBarrier();

    /// Removes the mapping of a full name, and answers whether there was one.
    public static final Call<String, Boolean> REMOVE =
            Call.of(6, Rights.OPERATOR, Codec.text("node"), Codec.bool("existed")).afterBarrier();

    public static final Call<AddLate, Nothing> ADD_LATE =
            Call.of(14, Rights.OPERATOR, AddLate.CODEC, Codec.EMPTY).afterBarrier();

    public static final Call<RemoveLate, Nothing> REMOVE_LATE =
            Call.of(15, Rights.OPERATOR, RemoveLate.CODEC, Codec.EMPTY).afterBarrier();

    /// Asks whether a node's mapping leads to the client, as it does through a forwarded port.
    public static final Call<Check, Boolean> CHECK =
            Call.of(17, Rights.READER, Check.CODEC, Codec.bool("leadsToClient"));

    /// Adds and removes many mappings, all or none.
    public static final Call<MappingBatch, Nothing> BATCH =
            Call.of(18, Rights.OPERATOR, MappingBatch.CODEC, Codec.EMPTY).afterBarrier();

    /// Measures the changes of a batch against the limits, and writes nothing. The answer has the
    /// additions first, then the removals.
    public static final Call<MappingBatch, MappingGrowth> MEASURE =
            Call.of(20, Rights.READER, MappingBatch.CODEC, GROWTH);

    /// The mappings to list.
    ///
    /// @param node if given, only those of this full name
    /// @param newest if not 0, only this many of the newest, and those that have a conflict
    public record Query(Optional<String> node, int newest) {

        public static final Query ALL = new Query(Optional.empty(), 0);

        static final Codec<Query> CODEC = new Codec<>(Query::write, Query::read);

        private static void write(FieldWriter out, Query query) {
            if (!query.equals(ALL)) {
                out.optional(query.node, FieldWriter::string).u16(query.newest);
            }
        }

        private static Query read(FieldReader in) {
            return in.hasMore()
                    ? new Query(in.optional("node", it -> it.string("node")), in.u16("newest"))
                    : ALL;
        }
    }

    /// A mapping that a node has had since `made`. It is added unless the mesh has a later one.
    public record AddLate(SentMapping mapping, Instant made) {
        static final Codec<AddLate> CODEC = new Codec<>(MappingCodec::late, MappingCodec::late);
    }

    /// A mapping to remove, unless it was added after `made`.
    public record RemoveLate(String node, Instant made) {
        static final Codec<RemoveLate> CODEC =
                new Codec<>(
                        (out, it) -> out.string(it.node).time(it.made),
                        in -> new RemoveLate(in.string("node"), in.time("made")));
    }

    /// The client's node. Its creation tells it from another node of the same name.
    public record Check(String node, long creation) {
        static final Codec<Check> CODEC =
                new Codec<>(
                        (out, it) -> out.string(it.node).u32(it.creation),
                        in -> new Check(in.string("node"), in.u32("creation")));
    }

    private MappingCalls() {}
}
