package io.epmesh.gossip.wire;

import static io.epmesh.gossip.wire.MappingCodec.KEY_BYTES;
import static io.epmesh.gossip.wire.MappingCodec.MAX_LIST;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Beat;
import io.epmesh.gossip.Finding;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Stamp;
import io.epmesh.gossip.wire.Message.Alive;
import io.epmesh.gossip.wire.Message.Bundle;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.Judgement;
import io.epmesh.gossip.wire.Message.MappingWrites;
import io.epmesh.gossip.wire.Message.MappingsPull;
import io.epmesh.gossip.wire.Message.MappingsState;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.News;
import io.epmesh.gossip.wire.Message.OwnerDelta;
import io.epmesh.gossip.wire.Message.OwnerLine;
import io.epmesh.gossip.wire.Message.OwnerState;
import io.epmesh.gossip.wire.Message.OwnersPull;
import io.epmesh.gossip.wire.Message.Part;
import io.epmesh.gossip.wire.Message.Ping;
import io.epmesh.gossip.wire.Message.Poll;
import io.epmesh.gossip.wire.Message.PollAnswer;
import io.epmesh.gossip.wire.Message.Report;
import io.epmesh.gossip.wire.Message.Summary;
import io.epmesh.gossip.wire.Message.Unknown;
import io.epmesh.gossip.wire.Message.WriterLine;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// Encodes and decodes gossip messages, as in `docs/internals/gossip-protocol.md`.
///
/// ```
/// | magic 16 | version 8 | type 8 | sender 128 | incarnation 64 | beat 64 | ownVersion 64 | body
/// ```
///
/// The header's layout never changes. A body only grows at its end, and readers skip what they do
/// not know there; any other change is a new type. So peers of neighbouring versions understand
/// each other as far as the older one can.
public final class MessageCodec {
    static final int MAGIC = 0x654d; // "eM"

    /// Since version 2, peers need no beats, forward news, and accept bundles.
    public static final int VERSION = 2;

    /// Types: append only, never reused.
    private static final int ALIVE = 1;

    private static final int PING = 2;
    private static final int REPORT = 3;
    private static final int SUMMARY = 4;
    private static final int OWNERS_PULL = 5;
    private static final int OWNER_DELTA = 6;
    private static final int OWNER_STATE = 7;
    private static final int MAPPING_WRITES = 8;
    private static final int MAPPINGS_PULL = 9;
    private static final int MAPPINGS_STATE = 10;
    private static final int PART = 11;
    private static final int JUDGEMENT = 12;
    private static final int NEWS = 13;
    private static final int BUNDLE = 14;
    private static final int POLL = 15;
    private static final int POLL_ANSWER = 16;

    /// Type names by number; 0 stands for types of a later version.
    public static final List<String> TYPES =
            List.of(
                    "unknown",
                    "alive",
                    "ping",
                    "witness",
                    "summary",
                    "owners-pull",
                    "owner-delta",
                    "owner-state",
                    "mapping-writes",
                    "mappings-pull",
                    "mappings-state",
                    "part",
                    "judgement",
                    "news",
                    "bundle",
                    "poll",
                    "poll-answer");

    private static final int TYPE_OFFSET = 3;

    private static final int PEER_BYTES = 16;
    private static final int OWNER_LINE_BYTES = 16 + 16 + 1 + 16 + 8 + 4 + 16 + 8 + 16;
    private static final int WRITER_LINE_BYTES = 16 + 8 + 8;
    private static final int PUT_BYTES = 2 + 2 + 2;
    private static final int FINDING_BYTES = KEY_BYTES + 1;
    private static final int BUNDLED_BYTES = 1 + 4;

    /// All other peers, and the sender.
    private static final int OWNER_LINES = Limits.OWNERS + 1;

    private MessageCodec() {}

    public record Envelope(Header header, Message message) {}

    /// The type of an encoded message; 0 if unknown.
    public static int typeIn(byte[] bytes) {
        int type = bytes.length > TYPE_OFFSET ? bytes[TYPE_OFFSET] : 0;
        return type > 0 && type < TYPES.size() ? type : 0;
    }

    public static byte[] encode(Header header, Message message) {
        WireWriter out =
                new WireWriter()
                        .u16(MAGIC)
                        .u8(header.protocolVersion())
                        .u8(typeOf(message))
                        .peer(header.sender())
                        .i64(header.beat().incarnation())
                        .i64(header.beat().number())
                        .i64(header.version());
        body(out, message);
        return out.toArray();
    }

    private static void body(WireWriter out, Message message) {
        switch (message) {
            case Alive _, Unknown _ -> {}
            case Ping ping -> beat(out.peer(ping.target()), ping.known());
            case Report report -> lines(out, report.lines());
            case Summary summary -> SummaryCodec.write(out, summary);
            case Poll poll -> {
                out.peer(poll.origin()).i64(poll.question()).u32(poll.asked().size());
                poll.asked().forEach(out::peer);
            }
            case PollAnswer answer ->
                    SummaryCodec.write(
                            out.peer(answer.origin()).peer(answer.member()), answer.summary());
            case OwnersPull pull ->
                    lines(
                            out.u8((pull.all() ? 1 : 0) | (pull.mayPullBack() ? 2 : 0)),
                            pull.lines());
            case OwnerDelta delta -> delta(out, delta);
            case OwnerState state -> ownerState(out, state);
            case Judgement judgement -> judgement(out, judgement);
            case MappingWrites writes -> MappingCodec.writes(out, writes.writes());
            case MappingsPull pull -> mappingsPull(out, pull);
            case MappingsState state ->
                    MappingCodec.states(out.i64(state.asker()), state.writers());
            case Part part ->
                    out.i64(part.stream())
                            .u32(part.index())
                            .u32(part.count())
                            .raw(part.slice().unsafeArray());
            case News news -> body(out.peer(news.origin()).u8(typeOf(news.news())), news.news());
            case Bundle bundle -> {
                out.u32(bundle.messages().size());
                for (Message each : bundle.messages()) {
                    WireWriter body = new WireWriter();
                    body(body, each);
                    byte[] bytes = body.toArray();
                    out.u8(typeOf(each)).u32(bytes.length).raw(bytes);
                }
            }
        }
    }

    public static Envelope decode(byte[] bytes) throws MalformedMessageException {
        WireReader in = new WireReader(bytes);
        int magic = in.u16();
        int version = in.u8();
        if (magic != MAGIC || version < 1) {
            throw new MalformedMessageException(
                    "magic: %#x, version: %d (expected: %#x, >= 1)"
                            .formatted(magic, version, MAGIC));
        }
        int type = in.u8();
        Header header = new Header(in.peer(), beat(in), in.count64("version"), version);
        try {
            return new Envelope(header, body(type, in));
        } catch (IllegalArgumentException e) {
            throw new MalformedMessageException("type " + type + ": " + e.getMessage());
        }
    }

    private static Message body(int type, WireReader in) throws MalformedMessageException {
        return switch (type) {
            case ALIVE -> new Alive();
            case PING -> new Ping(in.peer(), beat(in));
            case REPORT -> new Report(lines(in));
            case SUMMARY -> SummaryCodec.read(in);
            case POLL ->
                    new Poll(
                            in.peer(),
                            in.i64(),
                            in.list(Limits.OWNERS, PEER_BYTES, WireReader::peer));
            case POLL_ANSWER -> new PollAnswer(in.peer(), in.peer(), SummaryCodec.read(in));
            case OWNERS_PULL -> {
                int flags = in.u8();
                yield new OwnersPull((flags & 1) != 0, (flags & 2) != 0, lines(in));
            }
            case OWNER_DELTA -> delta(in);
            case OWNER_STATE -> ownerState(in);
            case MAPPING_WRITES -> new MappingWrites(MappingCodec.writes(in));
            case MAPPINGS_PULL ->
                    new MappingsPull(
                            (in.u8() & 2) != 0,
                            in.list(
                                    MAX_LIST,
                                    WRITER_LINE_BYTES,
                                    r ->
                                            new WriterLine(
                                                    r.writer(), r.count64("counter"), r.i64())));
            case MAPPINGS_STATE -> new MappingsState(in.count64("asker"), MappingCodec.states(in));
            case PART -> part(in);
            case JUDGEMENT -> judgement(in);
            case NEWS -> {
                PeerId origin = in.peer();
                int inner = in.u8();
                yield new News(origin, nested(NEWS, inner, in));
            }
            case BUNDLE ->
                    new Bundle(
                            in.list(
                                    MAX_LIST,
                                    BUNDLED_BYTES,
                                    r -> {
                                        int inner = r.u8();
                                        return nested(BUNDLE, inner, new WireReader(r.slice()));
                                    }));
            default -> new Unknown(type); // from a newer version
        };
    }

    /// Decodes a message within another. Only a bundle may nest two levels deep.
    private static Message nested(int outer, int type, WireReader in)
            throws MalformedMessageException {
        if (type == PART || type == BUNDLE || type == outer) {
            throw new MalformedMessageException("type " + type + " within another message");
        }
        return body(type, in);
    }

    private static int typeOf(Message message) {
        return switch (message) {
            case Alive _ -> ALIVE;
            case Ping _ -> PING;
            case Report _ -> REPORT;
            case Summary _ -> SUMMARY;
            case OwnersPull _ -> OWNERS_PULL;
            case OwnerDelta _ -> OWNER_DELTA;
            case OwnerState _ -> OWNER_STATE;
            case MappingWrites _ -> MAPPING_WRITES;
            case MappingsPull _ -> MAPPINGS_PULL;
            case MappingsState _ -> MAPPINGS_STATE;
            case Part _ -> PART;
            case Judgement _ -> JUDGEMENT;
            case News _ -> NEWS;
            case Bundle _ -> BUNDLE;
            case Poll _ -> POLL;
            case PollAnswer _ -> POLL_ANSWER;
            case Unknown unknown -> unknown.type();
        };
    }

    private static void beat(WireWriter out, Beat beat) {
        out.i64(beat.incarnation()).i64(beat.number());
    }

    private static Beat beat(WireReader in) throws MalformedMessageException {
        return new Beat(in.count64("incarnation"), in.count64("beat"));
    }

    private static void stamp(WireWriter out, Stamp stamp) {
        out.i64(stamp.incarnation()).i64(stamp.version());
    }

    private static Stamp stamp(WireReader in) throws MalformedMessageException {
        return new Stamp(in.count64("incarnation"), in.count64("version"));
    }

    private static void lines(WireWriter out, Collection<OwnerLine> lines) {
        out.u32(lines.size());
        for (OwnerLine line : lines) {
            line(out, line);
        }
    }

    private static List<OwnerLine> lines(WireReader in) throws MalformedMessageException {
        return in.list(OWNER_LINES, OWNER_LINE_BYTES, MessageCodec::line);
    }

    private static void line(WireWriter out, OwnerLine line) {
        stamp(out.peer(line.owner()), line.stamp());
        int flags = 0;
        for (Mark mark : line.marks()) {
            flags |= mark.bit;
        }
        beat(out.u8(flags), line.beat());
        out.i64(line.version()).u32((int) Math.min(line.ageMillis(), 0xffff_ffffL));
        verdict(out, line.verdict());
    }

    private static OwnerLine line(WireReader in) throws MalformedMessageException {
        return new OwnerLine(
                in.peer(),
                stamp(in),
                marks(in.u8()),
                beat(in),
                in.count64("version"),
                in.u32(),
                verdict(in));
    }

    private static Set<Mark> marks(int flags) {
        Set<Mark> marks = EnumSet.noneOf(Mark.class);
        for (Mark mark : Mark.values()) {
            if ((flags & mark.bit) != 0) {
                marks.add(mark);
            }
        }
        return marks;
    }

    private static void verdict(WireWriter out, Verdict verdict) {
        beat(out, verdict.at());
        out.i64(verdict.round()).peer(verdict.verifier());
    }

    /// Reads a verdict without its findings, which follow later.
    private static Verdict verdict(WireReader in) throws MalformedMessageException {
        return new Verdict(
                beat(in), in.count64("verdict round"), in.peer(), Verdict.NONE.findings());
    }

    private static void delta(WireWriter out, OwnerDelta delta) {
        out.i64(delta.incarnation()).i64(delta.base()).i64(delta.version());
        entries(out, delta.puts());
        out.u32(delta.removed().size());
        delta.removed().forEach(out::key);
    }

    private static OwnerDelta delta(WireReader in) throws MalformedMessageException {
        return new OwnerDelta(
                in.count64("incarnation"),
                in.count64("base"),
                in.count64("version"),
                entries(in),
                in.list(MAX_LIST, KEY_BYTES, WireReader::key));
    }

    private static void entries(WireWriter out, Map<Key, Bytes> entries) {
        out.u32(entries.size());
        entries.forEach((key, value) -> out.key(key).bytes(value));
    }

    /// Accepts more entries than an owner may have; the caller checks the limits.
    private static Map<Key, Bytes> entries(WireReader in) throws MalformedMessageException {
        Map<Key, Bytes> entries = new LinkedHashMap<>();
        in.list(
                MAX_LIST,
                PUT_BYTES,
                r -> entries.put(r.key(), r.bytes(Limits.VALUE_BYTES)) == null);
        return entries;
    }

    private static void ownerState(WireWriter out, OwnerState state) {
        line(out, state.line());
        entries(out, state.entries());
        findings(out, state.verdict());
        if (state.line().stamp().isLeft()) {
            out.bytes(state.description());
        }
    }

    private static OwnerState ownerState(WireReader in) throws MalformedMessageException {
        OwnerLine line = line(in);
        return new OwnerState(
                line,
                entries(in),
                line.verdict().with(findings(in)),
                line.stamp().isLeft() && in.hasMore() ? in.bytes(Limits.VALUE_BYTES) : Bytes.EMPTY);
    }

    private static void judgement(WireWriter out, Judgement judgement) {
        stamp(out.peer(judgement.owner()), judgement.stamp());
        verdict(out, judgement.verdict());
        findings(out, judgement.verdict());
    }

    private static Judgement judgement(WireReader in) throws MalformedMessageException {
        return new Judgement(in.peer(), stamp(in), verdict(in).with(findings(in)));
    }

    private static void findings(WireWriter out, Verdict verdict) {
        out.u32(verdict.findings().size());
        verdict.findings().forEach((key, finding) -> out.key(key).u8(code(finding)));
    }

    private static PMap<Key, Finding> findings(WireReader in) throws MalformedMessageException {
        Map<Key, Finding> findings = new LinkedHashMap<>();
        in.list(
                Limits.OWNER_ENTRIES,
                FINDING_BYTES,
                r -> findings.put(r.key(), finding(r.u8())) == null);
        return HashTreePMap.from(findings);
    }

    private static int code(Finding finding) {
        return switch (finding) {
            case PROVEN -> 1;
            case ACCEPTS -> 2;
            case GONE -> 3;
        };
    }

    /// A newer version's unknown finding reads as [Finding#ACCEPTS], which withdraws nothing.
    private static Finding finding(int code) {
        return code == 1 ? Finding.PROVEN : code == 3 ? Finding.GONE : Finding.ACCEPTS;
    }

    private static void mappingsPull(WireWriter out, MappingsPull pull) {
        out.u8(pull.mayPullBack() ? 2 : 0).u32(pull.lines().size());
        for (WriterLine line : pull.lines()) {
            out.writer(line.writer()).i64(line.counter()).i64(line.hash());
        }
    }

    private static Part part(WireReader in) throws MalformedMessageException {
        long stream = in.i64();
        long index = in.u32();
        long count = in.u32();
        if (index >= count || count > Limits.MESSAGE_BYTES / 1_024) {
            throw new MalformedMessageException("part " + index + " of " + count);
        }
        return new Part(stream, (int) index, (int) count, in.rest());
    }
}
