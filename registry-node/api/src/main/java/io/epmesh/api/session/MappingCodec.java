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
    /// The flags of a change in a batch.
    private static final int OVERRIDE = 1;

    private static final int MEMBER = 2;

    private MappingCodec() {}

    /// The body of a request for one mapping, whose type says whether it is an override.
    static Codec<SentMapping> single(boolean override) {
        return new Codec<>(
                (out, it) -> head(out, it).bool(it.value().member()), in -> single(in, override));
    }

    private static SentMapping single(FieldReader in, boolean override) {
        SentMapping head = head(in);
        // COMPAT(0.10.0): its request ends here.
        boolean member = in.hasMore() && in.bool("member");
        return new SentMapping(
                head.node(),
                new MappingValue(head.value().host(), head.value().port(), override, member));
    }

    static void late(FieldWriter out, MappingCalls.AddLate late) {
        head(out, late.mapping()).time(late.made());
    }

    static MappingCalls.AddLate late(FieldReader in) {
        return new MappingCalls.AddLate(head(in), in.time("made"));
    }

    static void change(FieldWriter out, MappingBatch.Change change) {
        out.string(change.node())
                .optional(
                        change.put(),
                        (fields, it) ->
                                fields.optional(it.value().host(), FieldWriter::string)
                                        .string(it.address().orElseThrow())
                                        .u16(it.value().port())
                                        .u8(flags(it.value()))
                                        .optional(it.target(), (f, target) -> target.write(f)));
    }

    private static int flags(MappingValue value) {
        return (value.override() ? OVERRIDE : 0) | (value.member() ? MEMBER : 0);
    }

    static MappingBatch.Change change(FieldReader in) {
        String node = in.string("node");
        return new MappingBatch.Change(node, in.optional("mapping", it -> put(node, it)));
    }

    private static SentMapping put(String node, FieldReader in) {
        Optional<String> host = host(in);
        String address = in.string("address");
        int port = in.u16("port");
        int flags = in.u8("flags");
        MappingValue value =
                new MappingValue(host, port, (flags & OVERRIDE) != 0, (flags & MEMBER) != 0);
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
            fields.bool(mapping.member());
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
                    boolean override = f.bool("override");
                    MappingTarget target = MappingTarget.read(f);
                    // COMPAT(0.10.0): its record ends here, and all its mappings admit their
                    // address.
                    boolean member = !f.hasMore() || f.bool("member");
                    MappingValue value = new MappingValue(host, port, override, member);
                    return new MappingEntry(node, value, address, writer, when, conflicts, target);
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

    private static SentMapping head(FieldReader in) {
        return new SentMapping(
                in.string("node"), new MappingValue(host(in), in.u16("port"), false, false));
    }

    private static Optional<String> host(FieldReader in) {
        return in.optional("host", it -> it.string("host"));
    }
}
