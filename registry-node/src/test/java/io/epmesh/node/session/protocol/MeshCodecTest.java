package io.epmesh.node.session.protocol;

import static io.epmesh.node.session.protocol.Request.Cut.Treatment.RESET;
import static io.epmesh.node.session.protocol.Request.Cut.Treatment.STALL;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.base.bytes.MalformedException;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.Scope;
import io.epmesh.names.events.EventHistory;
import io.epmesh.names.events.EventId;
import io.epmesh.names.watch.NameUpdate;
import io.epmesh.names.watch.NameVersion;
import io.epmesh.node.Samples;
import io.epmesh.node.config.Setting;
import io.epmesh.node.report.Endpoint;
import io.epmesh.node.report.Readiness;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

public class MeshCodecTest {
    /// The readiness answers of older peers, keyed by how many trailing bytes they lack.
    private static final Map<Integer, Readiness> OLDER_READINESS =
            Map.ofEntries(
                    Map.entry(4, Samples.NOT_JOINED.onNewHost()),
                    Map.entry(5, Samples.NOT_JOINED),
                    Map.entry(24, Samples.NOT_JOINED.with(List.of())),
                    Map.entry(55, new Readiness(false, Samples.NOT_JOINED.problems(), true, 258)));

    /// The bytes at the end of a status that version 0.1 does not send.
    private static final int DIVERGENCE_BYTES = 9 + 4 + 9 + 9 + 4;

    /// The encoded size of an empty `otherKeys` list and an absent `stack`.
    private static final int NETWORK_BYTES = Integer.BYTES + 1;

    private static final NameVersion VERSION =
            new NameVersion(0x8899aabbccddeeffL, 0x0102030405060708L);
    private static final Request.Sides SIDES =
            new Request.Sides(List.of("a@h1", "b@h1"), List.of("*@h2"));

    private static final Map<String, Request> REQUESTS =
            new TreeMap<>(
                    Map.ofEntries(
                            Map.entry("names", new Request.Names(Scope.MESH, Optional.empty())),
                            Map.entry(
                                    "names-local-match",
                                    new Request.Names(Scope.LOCAL, Optional.of("räbbit*"))),
                            Map.entry("lookup", new Request.Lookup("a@h1")),
                            Map.entry("reservation", new Request.Reservation("a@h1")),
                            Map.entry("peers", new Request.Peers()),
                            Map.entry("mappings", new Request.Mappings()),
                            Map.entry(
                                    "add-mapping",
                                    new Request.AddMapping("b@h2", Optional.of("db"), 8002)),
                            Map.entry(
                                    "add-mapping-no-host",
                                    new Request.AddMapping("b@h2", Optional.empty(), 65535)),
                            Map.entry("remove-mapping", new Request.RemoveMapping("b@h2")),
                            Map.entry("status", new Request.GetStatus()),
                            Map.entry("readiness", new Request.GetReadiness(Optional.of("h3"))),
                            Map.entry("forget", new Request.Forget("h3")),
                            Map.entry("leave", new Request.Leave()),
                            Map.entry("config", new Request.ShowConfig()),
                            Map.entry("ping", new Request.Ping()),
                            Map.entry("cut", cut(false, STALL, Optional.of(600_000L))),
                            Map.entry("cut-one-way", cut(true, STALL, Optional.empty())),
                            Map.entry("cut-reset", cut(false, RESET, Optional.of(1_000L))),
                            Map.entry("fix", new Request.Fix(Optional.of(SIDES))),
                            Map.entry("fix-all", new Request.Fix(Optional.empty())),
                            Map.entry(
                                    "slow",
                                    new Request.Slow(SIDES, true, 50, 5, Optional.of(600_000L))),
                            Map.entry("cables", new Request.Cables()),
                            Map.entry(
                                    "watch", new Request.Watch(Optional.empty(), Optional.empty())),
                            Map.entry(
                                    "watch-resume",
                                    new Request.Watch(
                                            Optional.of("rabbit*@*"), Optional.of(VERSION))),
                            Map.entry("events", new Request.Events(Optional.empty(), false)),
                            Map.entry(
                                    "events-resume",
                                    new Request.Events(
                                            Optional.of(
                                                    new EventId(0x8899aabb, 0x0102030405060708L)),
                                            true)),
                            Map.entry("unwatch", new Request.Unwatch(0xfffffffeL)),
                            Map.entry(
                                    "connect",
                                    new Request.Connect(
                                            "b@h2", Request.Connect.Mode.PLAIN, Optional.empty())),
                            Map.entry("route", new Request.Route("b@h2", Request.Family.IPV6)),
                            Map.entry(
                                    "register",
                                    new Request.Register(
                                            "a@h1",
                                            40001,
                                            77,
                                            new NodeEntry.Protocol(6, 5, 0),
                                            Optional.empty(),
                                            Optional.empty(),
                                            Optional.empty())),
                            Map.entry(
                                    "register-again",
                                    new Request.Register(
                                            "a",
                                            40001,
                                            72,
                                            new NodeEntry.Protocol(6, 5, 1),
                                            Optional.of(0xfedcba98L),
                                            Optional.of(Samples.ID_2),
                                            Optional.empty()))));

    private static Request cut(
            boolean oneWay, Request.Cut.Treatment treatment, Optional<Long> lasts) {
        return new Request.Cut(SIDES, oneWay, treatment, lasts);
    }

    private record Answered(int requestType, Answer answer) {}

    private static final Map<String, Answered> ANSWERS =
            new TreeMap<>(
                    Map.ofEntries(
                            Map.entry(
                                    "names",
                                    new Answered(
                                            MessageType.NAMES,
                                            new Answer.Nodes(
                                                    true, List.of(Samples.LIVE, Samples.MAPPED)))),
                            Map.entry(
                                    "lookup",
                                    new Answered(
                                            MessageType.LOOKUP,
                                            new Answer.Found(Optional.of(Samples.LIVE)))),
                            Map.entry(
                                    "lookup-nothing",
                                    new Answered(
                                            MessageType.LOOKUP,
                                            new Answer.Found(Optional.empty()))),
                            Map.entry(
                                    "reservation",
                                    new Answered(
                                            MessageType.RESERVATION, new Answer.Reserved(true))),
                            Map.entry(
                                    "peers",
                                    new Answered(
                                            MessageType.PEERS,
                                            new Answer.Peers(
                                                    false, List.of(Samples.SELF, Samples.SILENT)))),
                            Map.entry(
                                    "peers-quarantined",
                                    new Answered(
                                            MessageType.PEERS,
                                            new Answer.Peers(false, List.of(Samples.QUARANTINED)))),
                            Map.entry(
                                    "mappings",
                                    new Answered(
                                            MessageType.MAPPINGS,
                                            new Answer.Mappings(false, List.of(Samples.MAPPING)))),
                            Map.entry(
                                    "status",
                                    new Answered(
                                            MessageType.STATUS,
                                            new Answer.StatusIs(Samples.DIVERGED))),
                            Map.entry(
                                    "readiness",
                                    new Answered(
                                            MessageType.READINESS,
                                            new Answer.ReadinessIs(
                                                    Samples.NOT_JOINED.onNewHost()))),
                            Map.entry(
                                    "events",
                                    new Answered(
                                            MessageType.EVENTS,
                                            new Answer.Events(
                                                    true,
                                                    EventHistory.begin(0x8899aabb)
                                                            .next(
                                                                    Samples.AT,
                                                                    List.of(Samples.REGISTERED))
                                                            .after(Optional.empty())))),
                            Map.entry(
                                    "config",
                                    new Answered(
                                            MessageType.CONFIG,
                                            new Answer.Settings(
                                                    false,
                                                    List.of(
                                                            new Setting(
                                                                    "http", "off", "default"))))),
                            Map.entry(
                                    "connect",
                                    new Answered(MessageType.CONNECT, new Answer.Done())),
                            Map.entry(
                                    "route",
                                    new Answered(
                                            MessageType.ROUTE,
                                            new Answer.Route(
                                                    Optional.of(new Endpoint("::1", 40_001))))),
                            Map.entry(
                                    "add-mapping",
                                    new Answered(MessageType.ADD_MAPPING, new Answer.Done())),
                            Map.entry(
                                    "watch-snapshot",
                                    new Answered(
                                            MessageType.WATCH,
                                            new Answer.Watched(
                                                    new NameUpdate(
                                                            NameUpdate.Kind.SNAPSHOT,
                                                            true,
                                                            VERSION,
                                                            List.of(Samples.LIVE, Samples.MAPPED),
                                                            List.of())))),
                            Map.entry(
                                    "watch-changes",
                                    new Answered(
                                            MessageType.WATCH,
                                            new Answer.Watched(
                                                    new NameUpdate(
                                                            NameUpdate.Kind.CHANGES,
                                                            false,
                                                            VERSION,
                                                            List.of(Samples.LIVE),
                                                            List.of(
                                                                    FullName.parse("c@h3"),
                                                                    FullName.parse(
                                                                            "räbbit@h3")))))),
                            Map.entry(
                                    "unwatch",
                                    new Answered(MessageType.UNWATCH, new Answer.Done())),
                            Map.entry(
                                    "register",
                                    new Answered(
                                            MessageType.REGISTER,
                                            new Answer.Registered(0xfedcba98L, Samples.ID_2))),
                            Map.entry(
                                    "rule",
                                    new Answered(MessageType.PARTITION, CableCodecTest.RULE)),
                            Map.entry(
                                    "cables",
                                    new Answered(
                                            MessageType.CABLES,
                                            new Answer.Cables(
                                                    true, CableRow.rows(Samples.CABLES)))),
                            Map.entry(
                                    "error-taken",
                                    new Answered(
                                            MessageType.REGISTER,
                                            Answer.Failure.of(ErrorCode.TAKEN, "a is taken"))),
                            Map.entry(
                                    "error",
                                    new Answered(
                                            MessageType.FORGET,
                                            Answer.Failure.of(
                                                    ErrorCode.OUTCOME_UNKNOWN, "too slow")))));

    static List<String> requests() {
        return List.copyOf(REQUESTS.keySet());
    }

    static List<String> answers() {
        return List.copyOf(ANSWERS.keySet());
    }

    @ParameterizedTest
    @MethodSource("requests")
    void request_golden_bothWays(String name) throws IOException {
        Request request = requireNonNull(REQUESTS.get(name));
        byte[] bytes = MeshCodec.encodeRequest(0x01020304L, request).encode();

        assertThat(bytes).isEqualTo(golden("request-" + name, bytes));
        assertThat(MeshCodec.decodeRequest(frame(bytes))).contains(request);
    }

    @ParameterizedTest
    @MethodSource("answers")
    void answer_golden_bothWays(String name) throws IOException {
        Answered answered = requireNonNull(ANSWERS.get(name));
        byte[] bytes =
                MeshCodec.encodeAnswer(answered.requestType(), 0xfffffffeL, answered.answer())
                        .encode();

        assertThat(bytes).isEqualTo(golden("answer-" + name, bytes));
        assertThat(frame(bytes).request()).isEqualTo(0xfffffffeL);
        assertThat(MeshCodec.decodeAnswer(frame(bytes))).isEqualTo(answered.answer());
    }

    @ParameterizedTest
    @MethodSource("answers")
    void decodeAnswer_cutAnywhere_isMalformed(String name) {
        Answered answered = requireNonNull(ANSWERS.get(name));
        Frame whole = MeshCodec.encodeAnswer(answered.requestType(), 1, answered.answer());
        for (int length = 0; length < whole.body().remaining(); length++) {
            int missing = whole.body().remaining() - length;
            if (name.equals("status")
                    && Set.of(0, Integer.BYTES, DIVERGENCE_BYTES)
                            .contains(missing - NETWORK_BYTES)) {
                continue; // a whole status of an older peer
            }
            if (name.equals("rule") && missing == CableCodecTest.REPORT_BYTES) {
                continue; // a whole answer of an older peer
            }
            Frame cut = new Frame(whole.type(), 1, whole.body().duplicate().limit(length).slice());
            Readiness older = name.equals("readiness") ? OLDER_READINESS.get(missing) : null;
            if (older != null) {
                assertThat(MeshCodec.decodeAnswer(cut)).isEqualTo(new Answer.ReadinessIs(older));
                continue;
            }
            assertThatExceptionOfType(MalformedException.class)
                    .isThrownBy(() -> MeshCodec.decodeAnswer(cut));
        }
    }

    @ParameterizedTest
    @MethodSource("requests")
    void decodeRequest_cutAnywhere_isMalformed(String name) {
        Frame whole = MeshCodec.encodeRequest(1, requireNonNull(REQUESTS.get(name)));
        for (int length = 0; length < whole.body().remaining(); length++) {
            Frame cut = new Frame(whole.type(), 1, whole.body().duplicate().limit(length).slice());
            assertThatExceptionOfType(MalformedException.class)
                    .isThrownBy(() -> MeshCodec.decodeRequest(cut));
        }
    }

    @ParameterizedTest
    @MethodSource("answers")
    void decodeAnswer_fieldsOfALaterVersion_areIgnored(String name) {
        Answered answered = requireNonNull(ANSWERS.get(name));
        Frame whole = MeshCodec.encodeAnswer(answered.requestType(), 1, answered.answer());
        ByteBuffer longer =
                ByteBuffer.allocate(whole.body().remaining() + 3).put(whole.body().duplicate());

        assertThat(MeshCodec.decodeAnswer(new Frame(whole.type(), 1, longer.rewind())))
                .isEqualTo(answered.answer());
    }

    @Test
    void decodeAnswer_recordOfALaterVersion_skipsItsNewFields() {
        FieldWriter one = new FieldWriter();
        EntryCodec.node(one, Samples.LIVE);
        ByteBuffer node = one.toBuffer();
        FieldWriter body = new FieldWriter().bool(false).u32(2);
        for (int i = 0; i < 2; i++) {
            body.u32(node.remaining() - 4 + 6);
            for (int at = 4; at < node.remaining(); at++) {
                body.u8(node.get(at));
            }
            // mayAsk, localAddress, explicitHost, and a later field
            body.bool(true).string("").bool(false).u16(0xabcd);
        }

        assertThat(
                        MeshCodec.decodeAnswer(
                                new Frame(
                                        MessageType.ANSWER + MessageType.NAMES,
                                        1,
                                        body.toBuffer())))
                .isEqualTo(new Answer.Nodes(false, List.of(Samples.LIVE, Samples.LIVE)));
    }

    @Test
    void encodeNode_everyEnumValue_roundTrips() {
        for (NodeEntry.Source source : NodeEntry.Source.values()) {
            for (NodeEntry.EntryRank rank : NodeEntry.EntryRank.values()) {
                NodeEntry node =
                        new NodeEntry(
                                Samples.LIVE.node(),
                                NodeEntry.HostIs.ASSUMED,
                                "x",
                                1,
                                NodeEntry.Type.HIDDEN,
                                source,
                                NodeEntry.State.ORPHANED,
                                Optional.empty(),
                                Samples.LIVE.creation(),
                                Samples.LIVE.since(),
                                NodeEntry.Protocol.UNREGISTERED,
                                rank);
                FieldWriter out = new FieldWriter();
                EntryCodec.node(out, node);
                assertThat(EntryCodec.node(new FieldReader(out.toBuffer()))).isEqualTo(node);
            }
        }
    }

    @Test
    void hello_golden_bothWays() throws IOException {
        SessionHello hello = new SessionHello(1, 3, "a@h1", "secret", 5);
        byte[] bytes = MeshCodec.encodeHello(hello);

        assertThat(bytes).isEqualTo(golden("hello", bytes));
        assertThat(MeshCodec.decodeHello(ByteBuffer.wrap(bytes, 2, bytes.length - 2)))
                .isEqualTo(hello);
    }

    @Test
    void welcome_golden_bothWays() throws IOException {
        Welcome welcome = new Welcome(1, Samples.ID_1, "epmesh", "0.1.0", 0);
        byte[] bytes = MeshCodec.encodeWelcome(welcome).encode();

        assertThat(bytes).isEqualTo(golden("welcome", bytes));
        assertThat(MeshCodec.decodeWelcome(frame(bytes))).isEqualTo(welcome);
    }

    @Test
    void decodeRequest_unknownType_isEmpty() {
        assertThat(MeshCodec.decodeRequest(new Frame(31, 1, ByteBuffer.allocate(0)))).isEmpty();
    }

    @Test
    void list_countBeyondTheBytes_isRefusedBeforeAllocation() {
        ByteBuffer body = ByteBuffer.allocate(9).put((byte) 0).putInt(0x7fffffff).rewind();

        assertThatExceptionOfType(MalformedException.class)
                .isThrownBy(() -> MeshCodec.decodeAnswer(new Frame(129, 1, body)))
                .withMessage(
                        "nodes: 2147483647 elements (expected: at most 2 in the 4 bytes that are"
                                + " left)");
    }

    @Test
    void string_notUtf8_isMalformed() {
        ByteBuffer body = ByteBuffer.wrap(new byte[] {0, 2, (byte) 0xc3, 0x28});

        assertThatExceptionOfType(MalformedException.class)
                .isThrownBy(() -> MeshCodec.decodeRequest(new Frame(2, 1, body)))
                .withMessage("node: 2 bytes (expected: UTF-8)");
    }

    @Test
    void string_tooLong_isCutAtACodePoint() {
        ByteBuffer bytes = new FieldWriter().string("a" + "ä".repeat(40_000)).toBuffer();

        String read = new FieldReader(bytes).string("text");
        assertThat(read).isEqualTo("a" + "ä".repeat(32_767));
        assertThat(read.getBytes(StandardCharsets.UTF_8)).hasSize(65_535);
    }

    @Test
    void checkLength_outOfRange_isMalformed() {
        assertThat(Frame.checkLength(5, 10)).isEqualTo(5);
        assertThat(Frame.checkLength(10, 10)).isEqualTo(10);
        for (int length : new int[] {0, 4, 11, -1}) {
            assertThatExceptionOfType(MalformedException.class)
                    .isThrownBy(() -> Frame.checkLength(length, 10));
        }
    }

    public static Frame frame(byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        assertThat(buffer.getInt()).isEqualTo(buffer.remaining());
        return Frame.decode(buffer);
    }

    /// Reads a golden file: hex digits with white space between, and comments after `#`.
    public static byte[] golden(String name, byte[] actual) throws IOException {
        String file = "/golden/session/" + name + ".hex";
        try (InputStream in = MeshCodecTest.class.getResourceAsStream(file)) {
            assertThat(in)
                    .withFailMessage("%s is missing; bytes: %s", file, hex(actual))
                    .isNotNull();
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return HexFormat.of().parseHex(text.replaceAll("#.*", "").replaceAll("\\s", ""));
        }
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }
}
