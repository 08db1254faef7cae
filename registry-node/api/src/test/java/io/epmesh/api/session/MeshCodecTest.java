package io.epmesh.api.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.epmesh.api.Samples;
import io.epmesh.api.config.Setting;
import io.epmesh.api.report.Readiness;
import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.base.bytes.MalformedException;
import io.epmesh.gossip.MappingGrowth;
import io.epmesh.gossip.MappingSpace;
import io.epmesh.names.ClusterState;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingValue;
import io.epmesh.names.MeshState;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.ResolvedHost;
import io.epmesh.names.Scope;
import io.epmesh.names.events.EventHistory;
import io.epmesh.names.events.EventId;
import io.epmesh.names.watch.NameUpdate;
import io.epmesh.names.watch.NameVersion;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MeshCodecTest extends CallTableTest {
    private static final NameVersion VERSION =
            new NameVersion(0x8899aabbccddeeffL, 0x0102030405060708L);

    private static final ClusterState SPLIT =
            new ClusterState(
                    ClusterState.Kind.SPLIT, 9, List.of(FullName.parse("b@h2")), "refused");

    private static final Map<String, Request> REQUESTS =
            new TreeMap<>(
                    Map.ofEntries(
                            Map.entry(
                                    "names",
                                    Request.of(
                                            NameCalls.LIST,
                                            new NameCalls.Query(Scope.MESH, Optional.empty()))),
                            Map.entry(
                                    "names-local-match",
                                    Request.of(
                                            NameCalls.LIST,
                                            new NameCalls.Query(
                                                    Scope.LOCAL, Optional.of("räbbit*")))),
                            Map.entry("lookup", Request.of(NameCalls.LOOKUP, "a@h1")),
                            Map.entry("resolved-host", Request.of(NameCalls.RESOLVED_HOST, "h2")),
                            Map.entry("reservation", Request.of(NameCalls.RESERVATION, "a@h1")),
                            Map.entry("cluster", Request.of(NameCalls.CLUSTER, "*")),
                            Map.entry(
                                    "report",
                                    Request.of(
                                            NodeCalls.CLUSTER,
                                            new NodeCalls.Report("a@h1", Optional.of(SPLIT)))),
                            Map.entry("peers", Request.of(PeerCalls.LIST)),
                            Map.entry(
                                    "mappings",
                                    Request.of(MappingCalls.LIST, MappingCalls.Query.ALL)),
                            Map.entry(
                                    "add-mapping",
                                    Request.of(
                                            MappingCalls.ADD,
                                            new SentMapping(
                                                    "b@h2",
                                                    new MappingValue(
                                                            Optional.of("db"),
                                                            8002,
                                                            false,
                                                            false)))),
                            Map.entry(
                                    "add-mapping-no-host",
                                    Request.of(
                                            MappingCalls.ADD,
                                            new SentMapping(
                                                    "b@h2",
                                                    new MappingValue(
                                                            Optional.empty(),
                                                            65535,
                                                            false,
                                                            false)))),
                            Map.entry("remove-mapping", Request.of(MappingCalls.REMOVE, "b@h2")),
                            Map.entry("status", Request.of(PeerCalls.STATUS)),
                            Map.entry(
                                    "readiness",
                                    Request.of(PeerCalls.READINESS, Optional.of("h3"))),
                            Map.entry("entries", Request.of(NameCalls.ENTRIES, "a@h2")),
                            Map.entry("knows-mesh", Request.of(PeerCalls.KNOWS_MESH)),
                            Map.entry("forget", Request.of(PeerCalls.FORGET, "h3")),
                            Map.entry("check-forget", Request.of(PeerCalls.CHECK_FORGET, "h3")),
                            Map.entry(
                                    "measure",
                                    Request.of(
                                            MappingCalls.MEASURE,
                                            new MappingBatch(
                                                    List.of(
                                                            MappingBatch.Change.removal(
                                                                    FullName.parse("c@d")))))),
                            Map.entry("challenge", Request.of(TokenCalls.CHALLENGE)),
                            Map.entry("prove", Request.of(TokenCalls.PROVE, "ab")),
                            Map.entry("leave", Request.of(PeerCalls.LEAVE)),
                            Map.entry("config", Request.of(PeerCalls.CONFIG)),
                            Map.entry("ping", Request.of(PeerCalls.PING)),
                            Map.entry(
                                    "watch",
                                    Request.of(
                                            NameCalls.WATCH,
                                            new NameCalls.Watch(
                                                    Optional.empty(), Optional.empty()))),
                            Map.entry(
                                    "watch-resume",
                                    Request.of(
                                            NameCalls.WATCH,
                                            new NameCalls.Watch(
                                                    Optional.of("rabbit*@*"),
                                                    Optional.of(VERSION)))),
                            Map.entry(
                                    "events",
                                    Request.of(
                                            NameCalls.EVENTS,
                                            new NameCalls.Events(Optional.empty(), false))),
                            Map.entry(
                                    "events-resume",
                                    Request.of(
                                            NameCalls.EVENTS,
                                            new NameCalls.Events(
                                                    Optional.of(
                                                            new EventId(
                                                                    0x8899aabb,
                                                                    0x0102030405060708L)),
                                                    true))),
                            Map.entry("unwatch", Request.of(NameCalls.UNWATCH, 0xfffffffeL)),
                            Map.entry(
                                    "register",
                                    Request.of(
                                            NodeCalls.REGISTER,
                                            new NodeCalls.Register(
                                                    "a@h1",
                                                    40001,
                                                    77,
                                                    new NodeEntry.Protocol(6, 5, 0),
                                                    Optional.empty(),
                                                    Optional.empty(),
                                                    Optional.empty()))),
                            Map.entry(
                                    "register-again",
                                    Request.of(
                                            NodeCalls.REGISTER,
                                            new NodeCalls.Register(
                                                    "a",
                                                    40001,
                                                    72,
                                                    new NodeEntry.Protocol(6, 5, 1),
                                                    Optional.of(0xfedcba98L),
                                                    Optional.of(Samples.ID_2),
                                                    Optional.empty())))));

    private static final Map<String, Answered> ANSWERS =
            new TreeMap<>(
                    Map.ofEntries(
                            Map.entry(
                                    "names",
                                    Answered.of(
                                            NameCalls.LIST,
                                            new Part<>(
                                                    true, List.of(Samples.LIVE, Samples.MAPPED)))),
                            Map.entry(
                                    "lookup",
                                    Answered.of(NameCalls.LOOKUP, Optional.of(Samples.LIVE))),
                            Map.entry(
                                    "lookup-other-addresses",
                                    Answered.of(NameCalls.LOOKUP, Optional.of(inTwoNetworks()))),
                            Map.entry(
                                    "resolved-host",
                                    Answered.of(
                                            NameCalls.RESOLVED_HOST,
                                            new ResolvedHost(
                                                    Optional.of(
                                                            List.of(
                                                                    InetAddress.ofLiteral(
                                                                            "10.8.0.2")))))),
                            Map.entry(
                                    "lookup-nothing",
                                    Answered.of(NameCalls.LOOKUP, Optional.empty())),
                            Map.entry(
                                    "challenge",
                                    Answered.of(
                                            TokenCalls.CHALLENGE,
                                            new TokenCalls.Challenge("/t", "n", "ab"))),
                            Map.entry(
                                    "lookup-drained",
                                    Answered.of(
                                            NameCalls.LOOKUP,
                                            Optional.of(
                                                    Samples.LIVE.with(
                                                            Optional.of(ClusterState.DRAINED))))),
                            Map.entry("reservation", Answered.of(NameCalls.RESERVATION, true)),
                            Map.entry(
                                    "peers",
                                    Answered.of(
                                            PeerCalls.LIST,
                                            new Part<>(
                                                    false, List.of(Samples.SELF, Samples.SILENT)))),
                            Map.entry(
                                    "peers-quarantined",
                                    Answered.of(
                                            PeerCalls.LIST,
                                            new Part<>(false, List.of(Samples.QUARANTINED)))),
                            Map.entry(
                                    "mappings",
                                    Answered.of(
                                            MappingCalls.LIST,
                                            new Part<>(false, List.of(Samples.MAPPING)))),
                            Map.entry(
                                    "entries",
                                    Answered.of(
                                            NameCalls.ENTRIES,
                                            new Part<>(
                                                    false,
                                                    List.of(
                                                            inTwoNetworks()
                                                                    .inDoubt(
                                                                            List.of(
                                                                                    "10.0.0.2")))))),
                            Map.entry("knows-mesh", Answered.of(PeerCalls.KNOWS_MESH, true)),
                            Map.entry("status", Answered.of(PeerCalls.STATUS, Samples.DIVERGED)),
                            Map.entry(
                                    "readiness",
                                    Answered.of(
                                            PeerCalls.READINESS,
                                            Samples.onNewHost(Samples.NOT_JOINED))),
                            Map.entry(
                                    "events",
                                    Answered.of(
                                            NameCalls.EVENTS,
                                            new Part<>(
                                                    true,
                                                    EventHistory.begin(0x8899aabb)
                                                            .next(
                                                                    Samples.AT,
                                                                    List.of(Samples.REGISTERED))
                                                            .after(Optional.empty())))),
                            Map.entry(
                                    "config",
                                    Answered.of(
                                            PeerCalls.CONFIG,
                                            new Part<>(
                                                    false,
                                                    List.of(
                                                            new Setting(
                                                                    "http", "off", "default"))))),
                            Map.entry(
                                    "add-mapping", Answered.of(MappingCalls.ADD, Nothing.NOTHING)),
                            Map.entry(
                                    "watch-snapshot",
                                    Answered.of(
                                            NameCalls.WATCH,
                                            new NameUpdate(
                                                    NameUpdate.Kind.SNAPSHOT,
                                                    true,
                                                    VERSION,
                                                    List.of(Samples.LIVE, Samples.MAPPED),
                                                    List.of()))),
                            Map.entry(
                                    "watch-changes",
                                    Answered.of(
                                            NameCalls.WATCH,
                                            new NameUpdate(
                                                    NameUpdate.Kind.CHANGES,
                                                    false,
                                                    VERSION,
                                                    List.of(Samples.LIVE),
                                                    List.of(
                                                            FullName.parse("c@h3"),
                                                            FullName.parse("räbbit@h3"))))),
                            Map.entry(
                                    "measure",
                                    Answered.of(
                                            MappingCalls.MEASURE,
                                            new MappingGrowth(
                                                    new MappingSpace(2, 300),
                                                    List.of(new MappingSpace(-1, -40))))),
                            Map.entry("unwatch", Answered.of(NameCalls.UNWATCH, Nothing.NOTHING)),
                            Map.entry(
                                    "register",
                                    Answered.of(
                                            NodeCalls.REGISTER,
                                            new NodeCalls.Registered(0xfedcba98L, Samples.ID_2))),
                            Map.entry(
                                    "error-taken",
                                    Answered.failed(
                                            NodeCalls.REGISTER,
                                            Failure.of(ErrorCode.TAKEN, "a is taken"))),
                            Map.entry(
                                    "error",
                                    Answered.failed(
                                            PeerCalls.FORGET,
                                            Failure.of(ErrorCode.OUTCOME_UNKNOWN, "too slow")))));

    MeshCodecTest() {
        super(REQUESTS, ANSWERS);
    }

    /// COMPAT(0.10.0)
    @Override
    protected boolean isOlderAnswer(String name, int missing) {
        return name.equals("readiness") && missing == Integer.BYTES;
    }

    /// COMPAT(0.10.0)
    @Override
    protected boolean isOlderRequest(String name, int missing) {
        return name.startsWith("add-mapping") && missing == 1;
    }

    /// It is not in the table, because it is a valid request without its selection too.
    @Test
    void namesWithASelection_golden_bothWays() throws IOException {
        var selection = new NameCalls.Selection(List.of("a@*", "*@h2"), Optional.of("p"));
        var query = new NameCalls.Query(Scope.MESH, Optional.empty(), Optional.of(selection));

        assertGolden("names-selected", Request.of(NameCalls.LIST, query));
    }

    /// The Erlang client's tests have the same values.
    @Test
    void tokenProofs_haveTheKnownValues() {
        var terms =
                new TokenCalls.Terms(
                        "0123456789abcdef",
                        "nonce",
                        new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 50_000),
                        new InetSocketAddress(InetAddress.ofLiteral("::1"), 4369));

        assertThat(terms.peersProof()).isEqualTo("d2d17f90ecbd0fb8bd4f11d0846ac190");
        assertThat(terms.clientsProof()).isEqualTo("632c5e6e4fb70b6c2cefa38b4e1ff744");
    }

    @Test
    void readiness_writerIds_areReadAsWritten() {
        Readiness sent = Samples.withWriterIds(Samples.NOT_JOINED, 40_000);

        assertThat(PeerCalls.READINESS.decodeAnswer(PeerCalls.READINESS.encodeAnswer(1, sent)))
                .isEqualTo(sent);
    }

    @Test
    void decodeAnswer_recordOfALaterVersion_skipsItsNewFields() {
        FieldWriter one = new FieldWriter();
        EntryCodec.node(one, Samples.LIVE);
        ByteBuffer node = one.toBuffer();
        FieldWriter body = new FieldWriter().bool(false).u32(2);
        for (int i = 0; i < 2; i++) {
            body.u32(node.remaining() - 4 + 10);
            for (int at = 4; at < node.remaining(); at++) {
                body.u8(node.get(at));
            }
            // mayProbe, localAddress, explicitHost, otherAddresses, and a later field
            body.bool(true).string("").bool(false).u32(0).u16(0xabcd);
        }

        assertThat(NameCalls.LIST.decodeAnswer(new Frame(129, 1, body.toBuffer())))
                .isEqualTo(new Part<>(false, List.of(Samples.LIVE, Samples.LIVE)));
    }

    private static NodeEntry inTwoNetworks() {
        PeerDescription peer =
                new PeerDescription(4369, "1", "", List.of("h2"), List.of("10.0.0.2"))
                        .toBuilder().otherAddresses(List.of("10.8.0.2")).build();
        return MeshState.verified("a@h2", 9100)
                .entry(MeshState.id(2), NodeEntry.State.UP, peer)
                .orElseThrow();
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
    void decodeAnswer_ofAnotherCall_isMalformed() {
        Frame pong = PeerCalls.PING.encodeAnswer(1, Nothing.NOTHING);

        assertThatExceptionOfType(MalformedException.class)
                .isThrownBy(() -> PeerCalls.LEAVE.decodeAnswer(pong))
                .withMessage("type: 139 (expected: 137)");
    }

    @Test
    void list_countBeyondTheBytes_isRefusedBeforeAllocation() {
        ByteBuffer body = ByteBuffer.allocate(9).put((byte) 0).putInt(0x7fffffff).rewind();

        assertThatExceptionOfType(MalformedException.class)
                .isThrownBy(() -> NameCalls.LIST.decodeAnswer(new Frame(129, 1, body)))
                .withMessage(
                        "nodes: 2147483647 elements (expected: at most 2 in the 4 bytes that are"
                                + " left)");
    }

    @Test
    void string_notUtf8_isMalformed() {
        ByteBuffer body = ByteBuffer.wrap(new byte[] {0, 2, (byte) 0xc3, 0x28});

        assertThatExceptionOfType(MalformedException.class)
                .isThrownBy(() -> NameCalls.LOOKUP.decodeRequest(new Frame(2, 1, body)))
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
}
