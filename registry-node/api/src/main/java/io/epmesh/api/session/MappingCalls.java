package io.epmesh.api.session;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.gossip.MappingGrowth;
import io.epmesh.gossip.MappingSpace;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.MappingRequest;
import io.epmesh.names.MappingTarget;
import java.time.Instant;
import java.util.Optional;

/// The requests that read and write mappings.
public final class MappingCalls {
    private static final Codec<MappingEntry> MAPPING =
            new Codec<>(EntryCodec::mapping, EntryCodec::mapping);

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

    public static final Call<Nothing, Part<MappingEntry>> LIST =
            Call.of(4, Rights.READER, Codec.EMPTY, MAPPING.parts("mappings")).afterBarrier();

    public static final Call<Add, Nothing> ADD =
            Call.of(5, Rights.OPERATOR, Add.CODEC, Codec.EMPTY).afterBarrier();

    /// Adds a mapping that other hosts prefer to the node's registration.
    public static final Call<Add, Nothing> OVERRIDE =
            Call.of(12, Rights.OPERATOR, Add.CODEC, Codec.EMPTY).afterBarrier();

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

    /// A mapping to add.
    ///
    /// COMPAT(0.9.0): only its imports send `address` and `target`, which are absent if the body
    /// ends before them. No field can be appended while they exist.
    ///
    /// @param address what the host resolved to; empty: the peer resolves it
    /// @param target where the mapping leads; present only with an address
    public record Add(
            String node,
            Optional<String> host,
            int port,
            Optional<String> address,
            Optional<MappingTarget> target) {
        static final Codec<Add> CODEC = new Codec<>((out, it) -> it.write(out), Add::read);

        public Add(String node, Optional<String> host, int port) {
            this(node, host, port, Optional.empty(), Optional.empty());
        }

        public MappingRequest checked(boolean override) {
            return new MappingRequest(FullName.parse(node), host, address, port, override, target);
        }

        private void write(FieldWriter out) {
            out.string(node).optional(host, FieldWriter::string).u16(port);
            address.ifPresent(out::string);
            target.ifPresent(it -> it.write(out));
        }

        private static Add read(FieldReader in) {
            return new Add(
                    in.string("node"),
                    readHost(in),
                    in.u16("port"),
                    in.hasMore() ? Optional.of(in.string("address")) : Optional.empty(),
                    in.hasMore() ? Optional.of(MappingTarget.read(in)) : Optional.empty());
        }
    }

    /// A mapping that a node has had since `made`. It is added unless the mesh has a later one.
    public record AddLate(String node, Optional<String> host, int port, Instant made) {
        static final Codec<AddLate> CODEC =
                new Codec<>(
                        (out, it) ->
                                out.string(it.node)
                                        .optional(it.host, FieldWriter::string)
                                        .u16(it.port)
                                        .time(it.made),
                        in ->
                                new AddLate(
                                        in.string("node"),
                                        readHost(in),
                                        in.u16("port"),
                                        in.time("made")));

        public MappingRequest checked() {
            return new Add(node, host, port).checked(false);
        }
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

    private static Optional<String> readHost(FieldReader in) {
        return in.optional("host", it -> it.string("host"));
    }
}
