package io.epmesh.gossip.wire;

import static io.epmesh.gossip.wire.StoredMappingCodec.KEY_BYTES;
import static io.epmesh.gossip.wire.StoredMappingCodec.MAX_LIST;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.base.bytes.MalformedException;
import io.epmesh.gossip.EntryCheckResult;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.StateVersion;
import io.epmesh.gossip.WriterId;
import io.epmesh.gossip.wire.Message.Alive;
import io.epmesh.gossip.wire.Message.BroadcastUpdate;
import io.epmesh.gossip.wire.Message.Bundle;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.MappingWrites;
import io.epmesh.gossip.wire.Message.MappingsPull;
import io.epmesh.gossip.wire.Message.MappingsState;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.OwnerDelta;
import io.epmesh.gossip.wire.Message.OwnerState;
import io.epmesh.gossip.wire.Message.OwnersPull;
import io.epmesh.gossip.wire.Message.Part;
import io.epmesh.gossip.wire.Message.PeerSummary;
import io.epmesh.gossip.wire.Message.Ping;
import io.epmesh.gossip.wire.Message.Poll;
import io.epmesh.gossip.wire.Message.PollAnswer;
import io.epmesh.gossip.wire.Message.Report;
import io.epmesh.gossip.wire.Message.Summary;
import io.epmesh.gossip.wire.Message.Unknown;
import io.epmesh.gossip.wire.Message.VerificationReport;
import io.epmesh.gossip.wire.Message.VersionVectorEntry;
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

    /// The protocol version in each header. Readers accept any from 1 on.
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
    private static final int VERIFICATION_REPORT = 12;
    private static final int UPDATE = 13;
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
    private static final int PEER_SUMMARY_BYTES = 16 + 16 + 1 + 16 + 8 + 4 + 16 + 8 + 16;
    private static final int VECTOR_ENTRY_BYTES = 16 + 8 + 8;
    private static final int PUT_BYTES = 2 + 2 + 2;
    private static final int CHECK_RESULT_BYTES = KEY_BYTES + 1;
    private static final int BUNDLED_BYTES = 1 + 4;

    /// The maximum number of peer summaries in a message: all other peers, plus the sender.
    private static final int MAX_PEER_SUMMARIES = Limits.OWNERS + 1;

    private MessageCodec() {}

    public record Envelope(Header header, Message message) {}

    /// The type of an encoded message; 0 if unknown.
    public static int typeIn(byte[] bytes) {
        int type = bytes.length > TYPE_OFFSET ? bytes[TYPE_OFFSET] : 0;
        return type > 0 && type < TYPES.size() ? type : 0;
    }

    public static byte[] encode(Header header, Message message) {
        FieldWriter out =
                new FieldWriter()
                        .u16(MAGIC)
                        .u8(VERSION)
                        .u8(typeOf(message))
                        .put(header.sender())
                        .i64(header.heartbeat().incarnation())
                        .i64(header.heartbeat().number())
                        .i64(header.version());
        body(out, message);
        return out.toArray();
    }

    private static void body(FieldWriter out, Message message) {
        switch (message) {
            case Alive _, Unknown _ -> {}
            case Ping ping -> heartbeat(out.put(ping.target()), ping.known());
            case Report report -> summaries(out, report.summaries());
            case Summary summary -> SummaryCodec.write(out, summary);
            case Poll poll ->
                    out.put(poll.origin()).i64(poll.nonce()).list(poll.asked(), FieldWriter::put);
            case PollAnswer answer ->
                    SummaryCodec.write(
                            out.put(answer.origin()).put(answer.knownPeer()), answer.summary());
            case OwnersPull pull ->
                    summaries(
                            out.u8((pull.all() ? 1 : 0) | (pull.mayPullBack() ? 2 : 0)),
                            pull.summaries());
            case OwnerDelta delta -> delta(out, delta);
            case OwnerState state -> ownerState(out, state);
            case VerificationReport verificationReport ->
                    verificationReport(out, verificationReport);
            case MappingWrites writes -> StoredMappingCodec.writes(out, writes.writes());
            case MappingsPull pull -> mappingsPull(out, pull);
            case MappingsState state ->
                    StoredMappingCodec.states(out.i64(state.asker()), state.writers());
            case Part part ->
                    out.i64(part.stream()).u32(part.index()).u32(part.count()).raw(part.slice());
            case BroadcastUpdate update ->
                    body(out.put(update.origin()).u8(typeOf(update.payload())), update.payload());
            case Bundle bundle -> out.list(bundle.messages(), MessageCodec::bundled);
        }
    }

    public static Envelope decode(byte[] bytes) {
        FieldReader in = new FieldReader(bytes);
        int magic = in.u16("magic");
        int version = in.u8("version");
        if (magic != MAGIC || version < 1) {
            throw new MalformedException(
                    "magic: %#x, version: %d (expected: %#x, >= 1)"
                            .formatted(magic, version, MAGIC));
        }
        int type = in.u8("type");
        Header header = new Header(PeerId.read(in), heartbeat(in), in.i64("version", 0));
        try {
            return new Envelope(header, body(type, in));
        } catch (IllegalArgumentException e) {
            throw new MalformedException("type " + type + ": " + e.getMessage());
        }
    }

    private static Message body(int type, FieldReader in) {
        return switch (type) {
            case ALIVE -> new Alive();
            case PING -> new Ping(PeerId.read(in), heartbeat(in));
            case REPORT -> new Report(summaries(in));
            case SUMMARY -> SummaryCodec.read(in);
            case POLL ->
                    new Poll(
                            PeerId.read(in),
                            in.i64("question"),
                            in.list("asked", Limits.OWNERS, PEER_BYTES, PeerId::read));
            case POLL_ANSWER ->
                    new PollAnswer(PeerId.read(in), PeerId.read(in), SummaryCodec.read(in));
            case OWNERS_PULL -> {
                int flags = in.u8("flags");
                yield new OwnersPull((flags & 1) != 0, (flags & 2) != 0, summaries(in));
            }
            case OWNER_DELTA -> delta(in);
            case OWNER_STATE -> ownerState(in);
            case MAPPING_WRITES -> new MappingWrites(StoredMappingCodec.writes(in));
            case MAPPINGS_PULL -> mappingsPull(in);
            case MAPPINGS_STATE ->
                    new MappingsState(in.i64("asker", 0), StoredMappingCodec.states(in));
            case PART -> part(in);
            case VERIFICATION_REPORT -> verificationReport(in);
            case UPDATE -> {
                PeerId origin = PeerId.read(in);
                int inner = in.u8("type");
                yield new BroadcastUpdate(origin, nested(UPDATE, inner, in));
            }
            case BUNDLE ->
                    new Bundle(in.list("messages", MAX_LIST, BUNDLED_BYTES, MessageCodec::bundled));
            default -> new Unknown(type); // from a newer version
        };
    }

    private static void bundled(FieldWriter out, Message message) {
        out.u8(typeOf(message)).record(inside -> body(inside, message));
    }

    private static Message bundled(FieldReader in) {
        int type = in.u8("type");
        return in.record("message", inside -> nested(BUNDLE, type, inside));
    }

    /// Decodes a message within another. Only a bundle may nest two levels deep.
    private static Message nested(int outer, int type, FieldReader in) {
        if (type == PART || type == BUNDLE || type == outer) {
            throw new MalformedException("type " + type + " within another message");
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
            case VerificationReport _ -> VERIFICATION_REPORT;
            case BroadcastUpdate _ -> UPDATE;
            case Bundle _ -> BUNDLE;
            case Poll _ -> POLL;
            case PollAnswer _ -> POLL_ANSWER;
            case Unknown unknown -> unknown.type();
        };
    }

    private static void heartbeat(FieldWriter out, Heartbeat heartbeat) {
        out.i64(heartbeat.incarnation()).i64(heartbeat.number());
    }

    private static Heartbeat heartbeat(FieldReader in) {
        return new Heartbeat(in.i64("incarnation", 0), in.i64("beat", 0));
    }

    private static void stateVersion(FieldWriter out, StateVersion stateVersion) {
        out.i64(stateVersion.incarnation()).i64(stateVersion.version());
    }

    private static StateVersion stateVersion(FieldReader in) {
        return new StateVersion(in.i64("incarnation", 0), in.i64("version", 0));
    }

    private static void summaries(FieldWriter out, Collection<PeerSummary> summaries) {
        out.list(summaries, MessageCodec::summary);
    }

    private static List<PeerSummary> summaries(FieldReader in) {
        return in.list("owners", MAX_PEER_SUMMARIES, PEER_SUMMARY_BYTES, MessageCodec::summary);
    }

    private static void summary(FieldWriter out, PeerSummary summary) {
        stateVersion(out.put(summary.owner()), summary.stateVersion());
        int flags = 0;
        for (Mark mark : summary.marks()) {
            flags |= mark.bit;
        }
        heartbeat(out.u8(flags), summary.heartbeat());
        out.i64(summary.version()).u32(Math.min(summary.ageMillis(), 0xffff_ffffL));
        verification(out, summary.verification());
    }

    private static PeerSummary summary(FieldReader in) {
        return new PeerSummary(
                PeerId.read(in),
                stateVersion(in),
                marks(in.u8("marks")),
                heartbeat(in),
                in.i64("version", 0),
                in.u32("age"),
                verification(in));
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

    private static void verification(FieldWriter out, VerificationResult verification) {
        heartbeat(out, verification.at());
        out.i64(verification.round()).put(verification.verifier());
    }

    /// Reads a verification without its check results, which some messages carry in a later field.
    private static VerificationResult verification(FieldReader in) {
        return new VerificationResult(
                heartbeat(in),
                in.i64("verdict round", 0),
                PeerId.read(in),
                VerificationResult.NONE.checkResults());
    }

    private static void delta(FieldWriter out, OwnerDelta delta) {
        out.i64(delta.incarnation()).i64(delta.base()).i64(delta.version());
        entries(out, delta.puts());
        out.list(delta.removed(), FieldWriter::put);
    }

    private static OwnerDelta delta(FieldReader in) {
        return new OwnerDelta(
                in.i64("incarnation", 0),
                in.i64("base", 0),
                in.i64("version", 0),
                entries(in),
                in.list("removed", MAX_LIST, KEY_BYTES, Key::read));
    }

    private static void entries(FieldWriter out, Map<Key, Bytes> entries) {
        out.u32(entries.size());
        entries.forEach((key, value) -> out.put(key).bytes(value));
    }

    /// Accepts more entries than an owner may have; the caller checks the limits.
    private static Map<Key, Bytes> entries(FieldReader in) {
        Map<Key, Bytes> entries = new LinkedHashMap<>();
        in.list(
                "entries",
                MAX_LIST,
                PUT_BYTES,
                r -> entries.put(Key.read(r), r.bytes("value", Limits.VALUE_BYTES)) == null);
        return entries;
    }

    private static void ownerState(FieldWriter out, OwnerState state) {
        summary(out, state.peerSummary());
        entries(out, state.entries());
        checkResults(out, state.verification());
        if (state.peerSummary().stateVersion().isLeft()) {
            out.bytes(state.description());
        }
    }

    private static OwnerState ownerState(FieldReader in) {
        PeerSummary summary = summary(in);
        return new OwnerState(
                summary,
                entries(in),
                summary.verification().with(checkResults(in)),
                summary.stateVersion().isLeft()
                        ? in.bytes("value", Limits.VALUE_BYTES)
                        : Bytes.EMPTY);
    }

    private static void verificationReport(FieldWriter out, VerificationReport verificationReport) {
        stateVersion(out.put(verificationReport.owner()), verificationReport.stateVersion());
        verification(out, verificationReport.verification());
        checkResults(out, verificationReport.verification());
    }

    private static VerificationReport verificationReport(FieldReader in) {
        return new VerificationReport(
                PeerId.read(in), stateVersion(in), verification(in).with(checkResults(in)));
    }

    private static void checkResults(FieldWriter out, VerificationResult verification) {
        out.u32(verification.checkResults().size());
        verification
                .checkResults()
                .forEach((key, checkResult) -> out.put(key).u8(code(checkResult)));
    }

    private static PMap<Key, EntryCheckResult> checkResults(FieldReader in) {
        Map<Key, EntryCheckResult> checkResults = new LinkedHashMap<>();
        in.list(
                "findings",
                Limits.OWNER_ENTRIES,
                CHECK_RESULT_BYTES,
                r -> checkResults.put(Key.read(r), checkResult(r.u8("finding"))) == null);
        return HashTreePMap.from(checkResults);
    }

    private static int code(EntryCheckResult checkResult) {
        return switch (checkResult) {
            case PROVEN -> 1;
            case ACCEPTS -> 2;
            case GONE -> 3;
        };
    }

    /// Decodes a check result. An unknown code from a newer release reads as
    /// [EntryCheckResult#ACCEPTS], so that the entry is not withdrawn.
    private static EntryCheckResult checkResult(int code) {
        return code == 1
                ? EntryCheckResult.PROVEN
                : code == 3 ? EntryCheckResult.GONE : EntryCheckResult.ACCEPTS;
    }

    private static MappingsPull mappingsPull(FieldReader in) {
        int flags = in.u8("flags");
        return new MappingsPull(
                (flags & 2) != 0,
                in.list(
                        "writers",
                        MAX_LIST,
                        VECTOR_ENTRY_BYTES,
                        r ->
                                new VersionVectorEntry(
                                        WriterId.read(r), r.i64("counter", 0), r.i64("hash"))),
                (flags & 16) != 0 ? in.i64("brought") : 0);
    }

    private static void mappingsPull(FieldWriter out, MappingsPull pull) {
        boolean hasBrought = pull.broughtMillis() != 0;
        out.u8((pull.mayPullBack() ? 2 : 0) | (hasBrought ? 16 : 0)).u32(pull.summaries().size());
        for (VersionVectorEntry summary : pull.summaries()) {
            out.put(summary.writer()).i64(summary.counter()).i64(summary.hash());
        }
        if (hasBrought) {
            out.i64(pull.broughtMillis());
        }
    }

    private static Part part(FieldReader in) {
        long stream = in.i64("stream");
        long index = in.u32("index");
        long count = in.u32("count");
        if (index >= count || count > Limits.MESSAGE_BYTES / 1_024) {
            throw new MalformedException("part " + index + " of " + count);
        }
        return new Part(stream, (int) index, (int) count, in.rest());
    }
}
