package io.epmesh.api.session;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.MappingTarget;
import io.epmesh.names.MappingValue;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Every layout in which a session carries a mapping. The order of the fields differs between them,
/// and is fixed by the protocol.
final class MappingCodec {
    private MappingCodec() {}

    /// The body of a request for one mapping, whose type says whether it is an override.
    static Codec<SentMapping> single(boolean override) {
        return new Codec<>(MappingCodec::head, in -> head(in, override));
    }

    static void late(FieldWriter out, MappingCalls.AddLate late) {
        head(out, late.mapping()).time(late.made());
    }

    static MappingCalls.AddLate late(FieldReader in) {
        return new MappingCalls.AddLate(head(in, false), in.time("made"));
    }

    static void change(FieldWriter out, MappingBatch.Change change) {
        out.string(change.node())
                .optional(
                        change.put(),
                        (fields, it) ->
                                fields.optional(it.value().host(), FieldWriter::string)
                                        .string(it.address().orElseThrow())
                                        .u16(it.value().port())
                                        .bool(it.value().override())
                                        .optional(it.target(), (f, target) -> target.write(f)));
    }

    static MappingBatch.Change change(FieldReader in) {
        String node = in.string("node");
        return new MappingBatch.Change(node, in.optional("mapping", it -> put(node, it)));
    }

    private static SentMapping put(String node, FieldReader in) {
        Optional<String> host = host(in);
        String address = in.string("address");
        MappingValue value = new MappingValue(host, in.u16("port"), in.bool("override"));
        return new SentMapping(
                node, value, Optional.of(address), in.optional("target", MappingTarget::read));
    }

    static void entry(FieldWriter out, MappingEntry mapping) {
        out.record(fields -> {
            fields.string(mapping.node().toString())
                    .optional(mapping.host(), FieldWriter::string)
                    .string(mapping.address())
                    .u16(mapping.port())
                    .optional(mapping.writer(), FieldWriter::string)
                    .time(mapping.when())
                    .list(mapping.conflicts(), MappingCodec::losingWrite);
            mapping.target().write(fields.bool(mapping.override()));
        });
    }

    static MappingEntry entry(FieldReader in) {
        return EntryCodec.entry(
                in,
                "mapping",
                f -> {
                    FullName node = FullName.parse(f.string("node"));
                    Optional<String> host = host(f);
                    String address = f.string("address");
                    int port = f.u16("port");
                    Optional<String> writer = f.optional("writer", g -> g.string("writer"));
                    Instant when = f.time("when");
                    List<MappingEntry.LosingWrite> conflicts =
                            f.list("conflicts", MappingCodec::losingWrite);
                    MappingValue value = new MappingValue(host, port, f.bool("override"));
                    return new MappingEntry(
                            node, value, address, writer, when, conflicts, MappingTarget.read(f));
                });
    }

    private static void losingWrite(FieldWriter out, MappingEntry.LosingWrite write) {
        out.record(fields ->
                fields.string(write.address())
                        .u16(write.port())
                        .optional(write.writer(), FieldWriter::string)
                        .time(write.when()));
    }

    private static MappingEntry.LosingWrite losingWrite(FieldReader in) {
        return EntryCodec.entry(
                in,
                "losingWrite",
                f ->
                        new MappingEntry.LosingWrite(
                                f.string("address"),
                                f.u16("port"),
                                f.optional("writer", g -> g.string("writer")),
                                f.time("when")));
    }

    private static FieldWriter head(FieldWriter out, SentMapping it) {
        return out.string(it.node())
                .optional(it.value().host(), FieldWriter::string)
                .u16(it.value().port());
    }

    private static SentMapping head(FieldReader in, boolean override) {
        return new SentMapping(
                in.string("node"), new MappingValue(host(in), in.u16("port"), override));
    }

    private static Optional<String> host(FieldReader in) {
        return in.optional("host", it -> it.string("host"));
    }
}
