package io.epmesh.addon.dns;

import static io.epmesh.base.Waits.HANG;
import static io.epmesh.base.Waits.HANG_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.addon.dns.hosts.HostsFile;
import io.epmesh.addon.dns.hosts.HostsSelection;
import io.epmesh.api.config.HostAliases;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.core.lookup.FakeView;
import io.epmesh.names.ClusterState;
import io.epmesh.names.MeshState;
import io.epmesh.names.PeerDescription;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.dns.DnsRecordType;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The DNS port as BIND's `dig` sees it.
@Tag("integration")
class DnsServerTest {
    private static final int LONGER_THAN_DIG_MILLIS = 2 * HANG_MILLIS;
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(LOOPBACK, 0);

    private final FakeView view = new FakeView();
    private final MeshState mesh = view.mesh;
    private final HostAliases aliases = new HostAliases();
    private final List<InetSocketAddress> system = new CopyOnWriteArrayList<>();
    private final DnsServer server;
    private volatile Deadlines deadlines = _ -> HANG;
    private volatile HostsFile listed = HostsFile.EMPTY;
    private volatile HostsFile resolved = HostsFile.EMPTY;

    DnsServerTest() throws IOException {
        server = serve(view, system);
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.describe(
                2,
                new PeerDescription(
                        4369,
                        "1",
                        "10.0.0.2:4370",
                        List.of("H2", "h2.example", "10.1.0.2"),
                        List.of("10.0.0.2", "fd00:0:0:0:0:0:0:2")));
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void hostOfAPeer_hasItsAddresses_evenIfEtcHostsHasAnother() throws Exception {
        resolved = HostsFile.parse("127.0.1.1 h1");
        assertThat(records("h2 A h2.example AAAA h1 A"))
                .containsExactly("10.0.0.2", "fd00::2", "10.0.0.1");
    }

    @Test
    void reverseNameOrUnlistedHostOfANode_isLeftToTheSystem() throws Exception {
        mesh.register(1, MeshState.verified("x@db.example", 9001));
        assertThat(dig("db.example")).contains("NXDOMAIN");
        assertThat(dig("-x 10.0.0.1")).contains("NXDOMAIN");
    }

    @Test
    void nodesOfAName_registeredOrMapped_inAnyCase() throws Exception {
        mesh.register(1, MeshState.verified("My_app@h1", 9001));
        mesh.register(2, MeshState.verified("My_app@10.1.0.2", 9002));
        mesh.map("my_app@h3", "10.0.0.3", 9003);
        assertThat(records("MY_APP.epmesh.internal A"))
                .containsExactlyInAnyOrder("10.0.0.1", "10.1.0.2", "10.0.0.3");
        assertThat(records("+tcp my_app.epmesh.internal SRV"))
                .containsExactlyInAnyOrder(
                        "0 0 9001 h1.",
                        "0 0 9002 10-1-0-2.ip.epmesh.internal.",
                        "0 0 9003 10-0-0-3.ip.epmesh.internal.");
        assertThat(records("10-1-0-2.ip.epmesh.internal A fd00--2.ip.epmesh.internal AAAA"))
                .containsExactly("10.1.0.2", "fd00::2");
        assertThat(records("my_app.oldest.epmesh.internal")).containsExactly("10.0.0.3");
    }

    @Test
    void name_comesAndGoes_noSuchTypeThenNoSuchName() throws Exception {
        assertThat(dig("epmesh.internal")).contains("NOERROR");
        mesh.register(1, MeshState.verified("a@h1", 9001));
        assertThat(dig("a.epmesh.internal MX")).contains("NOERROR", "ANSWER: 0", "SOA");
        assertThat(dig("a.epmesh.internal")).containsPattern("\\s1\\s+IN\\s+A\\s+10.0.0.1");
        mesh.unregister(1, "a");
        assertThat(dig("a.epmesh.internal")).contains("NXDOMAIN", "SOA");
    }

    @Test
    void drainedNode_isLeftOut_untilItReturns() throws Exception {
        mesh.register(1, MeshState.verified("a@h1", 9001));
        mesh.register(2, MeshState.verified("a@H2", 9001).with(Optional.of(ClusterState.DRAINED)));
        assertThat(records("a.epmesh.internal")).containsExactly("10.0.0.1");

        mesh.register(2, MeshState.verified("a@H2", 9001));
        assertThat(records("a.epmesh.internal")).containsExactlyInAnyOrder("10.0.0.1", "10.0.0.2");
    }

    @Test
    void peerThatHasNotJoined_listsNoNodes() throws Exception {
        view.isJoined = false;
        mesh.register(1, MeshState.verified("a@h1", 9001));
        assertThat(dig("a.epmesh.internal")).contains("NOERROR", "ANSWER: 0");
        assertThat(records("a.oldest.epmesh.internal a.epmesh.internal SRV")).isEmpty();
        view.isJoined = true;
        assertThat(records("a.epmesh.internal")).containsExactly("10.0.0.1");
    }

    @Test
    void thousandNodes_areTruncatedByUdp_andWholeByTcp() throws Exception {
        mapMany(1_000);
        assertThat(dig("+ignore +noedns app.epmesh.internal")).contains(" tc ", "ANSWER: 29,");
        assertThat(dig("+ignore +bufsize=4096 app.epmesh.internal"))
                .contains(" tc ", "ANSWER: 253,");
        assertThat(records("app.epmesh.internal A")).hasSize(1_000);
        assertThat(records("app.epmesh.internal SRV")).hasSize(1_000);
    }

    @Test
    void moreChangesThanTheHistoryKeeps_areIndexed_andFillOneMessage() throws Exception {
        assertThat(records("app.epmesh.internal")).isEmpty();
        mapMany(21_000);
        assertThat(dig("+tcp +noanswer app.epmesh.internal")).contains(" tc ", "ANSWER: 4092,");
    }

    @Test
    void otherVersionOrClass_isRefused() throws Exception {
        assertThat(dig("+edns=1 +noednsnegotiation h1")).contains("BADVERS");
        assertThat(dig("h1 CH TXT")).contains("REFUSED");
    }

    @Test
    void nameThatTheSystemKnows_isNotOverridden() throws Exception {
        try (DnsServer upstream = upstream()) {
            system.add(upstream.address());
            assertThat(records("h2 h1 www.example www.example +tcp"))
                    .containsExactly("10.9.9.9", "10.0.0.1", "10.9.9.9", "10.9.9.9");
        }
    }

    @Test
    void emptyAnswerOfTheSystem_countsAsUnknown() throws Exception {
        try (DnsServer upstream = upstream()) {
            system.add(upstream.address());
            assertThat(records("h2 AAAA h2 A")).containsExactly("fd00::2", "10.9.9.9");
        }
    }

    /// The forwarder's timeout is longer than that of `dig`, so the test fails if the peer waits
    /// for the dead server.
    @Test
    void deadServer_holdsUpNeitherTheNextOneNorTheMesh() throws Exception {
        deadlines = Deadlines.DEFAULT;
        try (DatagramSocket dead = new DatagramSocket(ANY_PORT);
                DnsServer upstream = upstream()) {
            assertThat(records("h1")).containsExactly("10.0.0.1");
            system.add((InetSocketAddress) dead.getLocalSocketAddress());
            assertThat(records("+tries=1 h2.example")).containsExactly("10.0.0.2");
            system.add(upstream.address());
            assertThat(records("+tries=1 www.example")).containsExactly("10.9.9.9");
        }
    }

    @Test
    void nameOfTheZoneWithASearchDomain_isNotForwarded() throws Exception {
        try (DatagramSocket silent = new DatagramSocket(ANY_PORT)) {
            system.add((InetSocketAddress) silent.getLocalSocketAddress());
            assertThat(dig("+tries=1 a.epmesh.internal.corp.test")).contains("NXDOMAIN");
        }
    }

    @Test
    void hostThatOnlyTheFileHas_isAnswered() throws Exception {
        listed = HostsFile.parse("10.0.0.7 h7");
        assertThat(records("h7")).containsExactly("10.0.0.7");
        assertThat(new DnsClient(server.address(), HANG_MILLIS).resolve("h7"))
                .containsExactly(InetAddress.ofLiteral("10.0.0.7"));
    }

    @Test
    void dnsOutage_systemNamesAndNodeHostParts_areRefused() throws Exception {
        resolved = HostsFile.parse("10.9.9.9 h2.example");
        mesh.register(1, MeshState.verified("x@db.example", 9001));
        try (DatagramSocket closed = new DatagramSocket(ANY_PORT)) {
            system.add((InetSocketAddress) closed.getLocalSocketAddress());
        }
        assertThat(dig("h2.example")).contains("REFUSED");
        assertThat(dig("db.example")).contains("REFUSED");
        assertThat(records("h2")).containsExactly("10.0.0.2");
    }

    @Test
    void hostWithAnAlias_isNotAnsweredWithIt() throws Exception {
        listed = HostsFile.parse("127.200.0.1 far\n10.0.0.9 near");

        assertThat(records("near")).containsExactly("10.0.0.9");
        assertThat(records("far")).isEmpty();
    }

    @Test
    void aliases_ofNamesWithOneHash_differ() {
        assertThat(List.of(aliases.of("Aa"), aliases.of("BB")))
                .doesNotHaveDuplicates()
                .allMatch(HostAliases::isAlias);
    }

    @Test
    void malformedMessages_areCountedAndDropped() throws Exception {
        byte[] loop = HexFormat.of().parseHex("000100000001000000000000c00c00010001");
        try (DatagramSocket udp = new DatagramSocket();
                Socket tcp = new Socket(LOOPBACK, server.address().getPort())) {
            for (byte[] bytes : List.of(new byte[3], loop, new byte[2_000])) {
                udp.send(new DatagramPacket(bytes, bytes.length, server.address()));
            }
            tcp.getOutputStream().write(new byte[] {-1, -1});
            assertThat(tcp.getInputStream().read()).isEqualTo(-1);
        }
        assertThat(records("h1")).containsExactly("10.0.0.1");
        assertThat(server.statistics().malformed()).isEqualTo(4);
    }

    @Test
    void malformedQuery_getsFormatError_butAResponseGetsNothing() throws Exception {
        try (DatagramSocket udp = new DatagramSocket()) {
            for (String hex : List.of("0001800000010000", "12340100000200000000000000")) {
                byte[] bytes = HexFormat.of().parseHex(hex);
                udp.send(new DatagramPacket(bytes, bytes.length, server.address()));
            }
            DatagramPacket answer = new DatagramPacket(new byte[100], 100);
            udp.receive(answer);

            assertThat(HexFormat.of().formatHex(answer.getData(), 0, answer.getLength()))
                    .isEqualTo("123481010000000000000000");
        }
    }

    @Test
    void mutatedQueries_areDroppedOrAnswered() {
        mapMany(3);
        Responder responder = responder(view.publish(), List.of());
        Random random = new Random(29);
        List<String> seeds =
                List.of(
                        "app.epmesh.internal",
                        "1-2-3-4.ip.epmesh.internal",
                        "2.0.0.10.in-addr.arpa",
                        "h2");
        int answered = 0;
        for (int i = 0; i < 10_000; i++) {
            ByteBuf bytes =
                    DnsCodec.newQuery(seeds.get(i % seeds.size()), DnsRecordType.SRV).message();
            bytes.setShort(0, i).writeLong(random.nextInt()).writeInt(random.nextInt());
            for (int flips = random.nextInt(4); flips >= 0; flips--) {
                bytes.setByte(random.nextInt(bytes.writerIndex()), random.nextInt());
            }
            Optional<Query> query = DnsCodec.decode(bytes);
            if (query.isPresent()) {
                ByteBuf response =
                        responder.respond(query.get(), Query.Transport.UDP).join().orElseThrow();
                assertThat(DnsCodec.isResponse(response, query.get())).isTrue();
                answered++;
            }
        }
        assertThat(answered).isBetween(1_000, 9_000);
    }

    private void mapMany(int count) {
        for (int i = 0; i < count; i++) {
            mesh.map("app@host-" + i, "10.200." + i / 250 + "." + i % 250, 9000);
        }
    }

    private DnsServer serve(FakeView of, List<InetSocketAddress> servers) throws IOException {
        return new DnsServer(ANY_PORT, () -> responder(of, servers));
    }

    private Responder responder(FakeView of, List<InetSocketAddress> servers) {
        return new Responder(
                of,
                () -> HostsSelection.Result.restored(listed, resolved, Set.of()),
                new Forwarder(() -> servers, LONGER_THAN_DIG_MILLIS),
                usual -> deadlines.of(usual));
    }

    /// The system's server, which knows `www.example` and `h2` at 10.9.9.9.
    private DnsServer upstream() throws IOException {
        FakeView other = new FakeView();
        other.mesh.describe(1, "10.9.9.9", "h2", "www.example");
        return serve(other.publish(), List.of());
    }

    private List<String> records(String arguments) throws Exception {
        return dig("+short " + arguments).lines().toList();
    }

    private String dig(String arguments) throws Exception {
        view.publish();
        String command =
                "dig @127.0.0.1 -p %d +time=%d %s"
                        .formatted(server.address().getPort(), HANG.toSeconds(), arguments);
        Process dig = new ProcessBuilder("sh", "-c", command).start();
        String said = new String(dig.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assumeTrue(dig.waitFor() != 127, "dig is not installed (Debian: bind9-dnsutils)");
        assertThat(dig.exitValue()).as(said).isZero();
        return said;
    }
}
