package io.epmesh.gossip.wire;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Digest;
import io.epmesh.gossip.Dot;
import io.epmesh.gossip.EntryCheckResult;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.StateVersion;
import io.epmesh.gossip.WriterId;
import io.epmesh.gossip.status.Vitals;
import io.epmesh.gossip.wire.Message.Alive;
import io.epmesh.gossip.wire.Message.BroadcastUpdate;
import io.epmesh.gossip.wire.Message.Bundle;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.LiveWrite;
import io.epmesh.gossip.wire.Message.MappingWrites;
import io.epmesh.gossip.wire.Message.MappingsPull;
import io.epmesh.gossip.wire.Message.MappingsState;
import io.epmesh.gossip.wire.Message.OwnerDelta;
import io.epmesh.gossip.wire.Message.OwnerState;
import io.epmesh.gossip.wire.Message.OwnersPull;
import io.epmesh.gossip.wire.Message.Part;
import io.epmesh.gossip.wire.Message.PeerSummary;
import io.epmesh.gossip.wire.Message.Ping;
import io.epmesh.gossip.wire.Message.Poll;
import io.epmesh.gossip.wire.Message.PollAnswer;
import io.epmesh.gossip.wire.Message.Probe;
import io.epmesh.gossip.wire.Message.Report;
import io.epmesh.gossip.wire.Message.Summary;
import io.epmesh.gossip.wire.Message.VerificationReport;
import io.epmesh.gossip.wire.Message.VersionVectorEntry;
import io.epmesh.gossip.wire.Message.WriterState;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import org.pcollections.HashTreePMap;

/// The messages in the golden files.
public final class GoldenMessages {
    private static final PeerId A = PeerId.parse("0102030405060708090a0b0c0d0e0f10");
    private static final PeerId B = PeerId.parse("b0b1b2b3b4b5b6b7b8b9babbbcbdbebf");
    private static final PeerId C = PeerId.parse("c0".repeat(16));
    private static final WriterId W1 = new WriterId(0x1111_1111_1111_1111L, 0x2222_2222_2222_2222L);
    private static final WriterId W2 = new WriterId(0xf3f3_f3f3_f3f3_f3f3L, 0x4444_4444_4444_4444L);
    private static final Key MAPPED = new Key(3, Bytes.utf8("a@h"));
    private static final Key X = new Key(1, Bytes.utf8("x"));
    private static final Key Y = new Key(1, Bytes.utf8("y"));
    private static final long WALL = 1_700_000_000_000L;

    static final Header HEADER = new Header(A, new Heartbeat(7, 9), 3);

    public static final List<MappingWrite> WRITES =
            List.of(
                    new MappingWrite.Put(
                            new Dot(W1, 2),
                            WALL,
                            MAPPED,
                            Bytes.utf8("h:4000"),
                            List.of(new Dot(W1, 1), new Dot(W2, 9))),
                    new MappingWrite.Remove(new Dot(W1, 3), MAPPED, List.of(new Dot(W1, 2))));

    public static final List<WriterState> STATES =
            List.of(
                    new WriterState(
                            W1,
                            4,
                            List.of(new LiveWrite(4, WALL, MAPPED, Bytes.utf8("h:4000"))),
                            List.of()),
                    new WriterState(W2, 0, List.of(), List.of(9L, 11L)));

    private GoldenMessages() {}

    /// The message of each file except `unknown`.
    static SequencedMap<String, Message> byName() {
        PeerSummary own =
                new PeerSummary(
                        A,
                        new StateVersion(7, 3),
                        Set.of(),
                        new Heartbeat(7, 9),
                        3,
                        0,
                        VerificationResult.NONE);
        VerificationResult verification =
                new VerificationResult(
                        new Heartbeat(5, 400),
                        2,
                        C,
                        HashTreePMap.singleton(X, EntryCheckResult.ACCEPTS));
        PeerSummary orphan =
                new PeerSummary(
                        B,
                        new StateVersion(5, 12),
                        Set.of(),
                        new Heartbeat(5, 400),
                        13,
                        1_250,
                        verification.withoutCheckResults());
        PeerSummary quarantined =
                new PeerSummary(
                        C,
                        new StateVersion(4, 6),
                        EnumSet.of(Message.Mark.QUARANTINED),
                        new Heartbeat(4, 2),
                        6,
                        30,
                        VerificationResult.NONE);
        SequencedMap<String, Message> messages = new LinkedHashMap<>();
        messages.put("alive", new Alive());
        messages.put("ping", new Ping(B, new Heartbeat(5, 400)));
        messages.put("witness", new Report(List.of(own, orphan, quarantined)));
        Digest digest = new Digest(0x0123_4567_89ab_cdefL, -2);
        messages.put("summary", new Summary(true, digest, Optional.empty(), Optional.empty()));
        messages.put(
                "summary-question", new Summary(true, digest, Optional.of(-7L), Optional.empty()));
        messages.put(
                "summary-answer",
                new Summary(
                        false,
                        digest,
                        Optional.of(-7L),
                        Optional.of(new Vitals(3_600_000, 72 << 20, WALL))));
        messages.put("owners-pull", new OwnersPull(true, true, List.of(own)));
        messages.put(
                "owner-delta",
                new OwnerDelta(
                        7, 2, 3, Map.of(X, Bytes.utf8("v1")), List.of(Y, new Key(2, Bytes.EMPTY))));
        SequencedMap<Key, Bytes> entries = new LinkedHashMap<>();
        entries.put(X, Bytes.utf8("v1"));
        entries.put(Y, Bytes.EMPTY);
        messages.put("owner-state", new OwnerState(orphan, entries, verification));
        messages.put("mapping-writes", new MappingWrites(WRITES));
        messages.put(
                "mappings-pull",
                new MappingsPull(
                        true,
                        List.of(
                                new VersionVectorEntry(W1, 3, -1),
                                new VersionVectorEntry(W2, 0, 77)),
                        0));
        messages.put("mappings-state", new MappingsState(6, STATES));
        messages.put("part", new Part(5, 1, 3, Bytes.wrap(HexFormat.of().parseHex("deadbeef"))));
        messages.put(
                "judgement",
                new VerificationReport(
                        B,
                        new StateVersion(5, 12),
                        new VerificationResult(
                                new Heartbeat(5, 400),
                                3,
                                C,
                                HashTreePMap.singleton(X, EntryCheckResult.GONE))));
        OwnerDelta delta = new OwnerDelta(5, 12, 13, Map.of(X, Bytes.utf8("v1")), List.of());
        messages.put("news", new BroadcastUpdate(B, delta));
        messages.put("bundle", new Bundle(List.of(new Alive(), new BroadcastUpdate(B, delta))));
        messages.put(
                "summary-probe", new Summary(true, digest, Optional.of(new Probe(7, true, true))));
        messages.put("poll", new Poll(B, -7, List.of(C)));
        messages.put(
                "poll-answer",
                new PollAnswer(
                        B, C, new Summary(false, digest, Optional.of(-7L), Optional.empty())));
        return messages;
    }
}
