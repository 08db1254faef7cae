package io.epmesh.addon.relay.proxy;

import static io.epmesh.addon.relay.api.CableView.State.JOINED;
import static io.epmesh.addon.relay.proxy.Nodes.LOOPBACK;
import static io.epmesh.addon.relay.proxy.Nodes.accept;
import static io.epmesh.addon.relay.proxy.Nodes.address;
import static io.epmesh.addon.relay.proxy.Nodes.assertSilent;
import static io.epmesh.addon.relay.proxy.Nodes.await;
import static io.epmesh.addon.relay.proxy.Nodes.connect;
import static io.epmesh.addon.relay.proxy.Nodes.get;
import static io.epmesh.addon.relay.proxy.Nodes.greeting;
import static io.epmesh.addon.relay.proxy.Nodes.read;
import static io.epmesh.addon.relay.proxy.Nodes.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.epmesh.addon.relay.api.CableListing;
import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.api.NotResumableReason;
import io.epmesh.addon.relay.api.Policy;
import io.epmesh.addon.relay.api.SourceFinder;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.base.ManualIoThread;
import io.epmesh.base.network.PortRange;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests cables between two relays with mutual TLS.
@Tag("integration")
class TrunkTest {
    private static final Treatment CUT = new Treatment(Effect.stall(), Effect.stall());

    /// The length of a request to join a@h1 to b@h2.
    private static final int JOIN_BYTES = 16;

    @TempDir private static Path directory;
    private static TrunkSettings.Tls key;
    private static TrunkSettings.Tls foreignKey;

    /// The sockets of all pairs: the garbage collector would close those that a test ignores.
    private final List<Socket> sockets = new ArrayList<>();

    private final ManualIoThread hereLoop = new ManualIoThread();
    private ServerSocket target;
    private Relay here;
    private Relay there;

    @BeforeAll
    static void makeKeys() throws Exception {
        key = TrunkKeys.make(directory, "mesh");
        foreignKey = TrunkKeys.make(directory, "foreign");
    }

    @BeforeEach
    void start() throws Exception {
        target = Nodes.listening();
        here =
                Relays.start(
                        hereLoop, Optional.of(settings(key)), RelayLimits.DEFAULTS, Nodes.ANY_TLS);
        there = Relays.start(Optional.of(settings(key)), Relays.NO_SOURCES);
    }

    @AfterEach
    void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        here.close();
        there.close();
        target.close();
    }

    @Test
    void cable_throughTheTrunk_carriesBytesAndHalfClose() throws Exception {
        Pair pair = join();
        send(pair.target(), "pong");
        assertThat(read(pair.source(), 4)).isEqualTo("pong");
        pair.source().shutdownOutput();
        assertThat(pair.target().getInputStream().read()).isEqualTo(-1);
        byte[] much = new byte[4 << 20];
        much[much.length - 1] = 7;
        Thread sender =
                Thread.startVirtualThread(() -> {
                    try (Socket socket = pair.target()) {
                        send(socket, much);
                    } catch (IOException e) {
                        throw new AssertionError(e);
                    }
                });
        assertThat(pair.source().getInputStream().readNBytes(much.length)).isEqualTo(much);
        assertThat(pair.source().getInputStream().read()).isEqualTo(-1);
        sender.join();
        await("no cable").until(() -> cables(here).isEmpty() && cables(there).isEmpty());
    }

    @Test
    void cable_throughTheTrunk_hasTheSameNamesAtBothRelays() throws Exception {
        join();
        for (Relay relay : List.of(here, there)) {
            assertThat(cables(relay)).hasSize(1);
            assertThat(cables(relay).getFirst().source()).isEqualTo("a@h1");
            assertThat(cables(relay).getFirst().target()).isEqualTo("b@h2");
        }
    }

    /// A TLS handshake takes milliseconds, and an unauthenticated client can start many. On the
    /// event loop they would hold up all cables.
    @Test
    void tlsHandshakes_runOffTheEventLoop() throws Exception {
        join();
        assertThat(RecordingTrustManager.threads())
                .isNotEmpty()
                .allMatch(thread -> thread.startsWith("relay-tls"));
    }

    @Test
    void cut_atEitherRelay_withholdsBytes() throws Exception {
        for (Relay relay : List.of(here, there)) {
            Pair pair = join();
            applyPolicy(relay, CUT);
            send(pair.source(), "held");
            assertSilent(pair.target());
            applyPolicy(relay, Treatment.OPEN);
            assertThat(read(pair.target(), 4)).isEqualTo("held");
        }
    }

    @Test
    void relay_thatEnds_resetsItsCablesAtBothEnds() throws Exception {
        Pair pair = join();
        there.close();
        assertThatThrownBy(() -> pair.source().getInputStream().read())
                .isInstanceOf(SocketException.class);
        assertThatThrownBy(() -> pair.target().getInputStream().read())
                .isInstanceOf(SocketException.class);
    }

    @Test
    void node_thatTheOtherRelayDoesNotKnow_resetsTheSource() throws Exception {
        try (Socket source = connect(open(there, "nobody@h2"))) {
            send(source, greeting("a@h1"));
            assertThatThrownBy(() -> source.getInputStream().read())
                    .isInstanceOf(SocketException.class);
        }
    }

    /// Both relays stand still for 5.5 s, as on a host whose processors are saturated.
    @Test
    void slowRelays_connectACable_whileErlangWouldStillWait() throws Exception {
        Duration stall = Duration.ofMillis(5_500);
        ManualIoThread loop = new ManualIoThread();
        Optional<TrunkSettings> settings = Optional.of(plainSettings());
        try (Relay slow = Relays.start(loop, settings, RelayLimits.DEFAULTS, Nodes.ANY_TLS);
                ServerSocket network = Nodes.listening();
                Socket source = connect(open(slow, spec(address(network), "b@h2")))) {
            send(source, greeting("a@h1"));
            try (Socket out = accept(network);
                    Socket in = connect(slow.trunkAddress().orElseThrow().getPort())) {
                loop.advance(Duration.ZERO); // lets the relay accept the connection
                loop.advance(Duration.ZERO);
                loop.advance(stall);
                send(in, out.getInputStream().readNBytes(JOIN_BYTES));
                send(out, in.getInputStream().readNBytes(1));
                assertThat(out.getInputStream().readNBytes(Integer.BYTES)).hasSize(Integer.BYTES);
                assertThat(cables(slow)).hasSize(2).allMatch(it -> it.state() == JOINED);
            }
        }
    }

    @Test
    void relay_withAnotherKey_isNotLetIn() throws Exception {
        try (Relay foreign = Relays.start(Optional.of(settings(foreignKey)), Relays.NO_SOURCES)) {
            ListenerSpec spec = spec(there, "b@h2");
            int port = ((OpenResult.Opened) get(foreign.open(spec))).port();
            try (Socket source = connect(port)) {
                send(source, greeting("a@h1"));
                assertThatThrownBy(() -> source.getInputStream().read())
                        .isInstanceOf(SocketException.class);
            }
            assertThat(cables(there)).isEmpty();
        }
    }

    @Test
    void garbage_atAPortWithoutKey_isAnsweredAsMalformed() throws Exception {
        try (Relay plain = Relays.start(Optional.of(plainSettings()), Relays.NO_SOURCES);
                Socket rawClient = connect(plain.trunkAddress().orElseThrow().getPort())) {
            send(rawClient, "GET / HTTP/1.1\r\n");
            assertThat(rawClient.getInputStream().read()).isEqualTo(TrunkAnswer.MALFORMED.code());
        }
    }

    @Test
    void request_unsupportedVersion_isAnsweredWithSupportedRange() throws Exception {
        try (Relay plain = plain(new TrunkVersions(2, 5));
                Socket rawClient = connect(plain.trunkAddress().orElseThrow().getPort())) {
            send(rawClient, HexFormat.of().parseHex("65720602"));
            assertThat(rawClient.getInputStream().readAllBytes()).containsExactly(4, 2, 5);
        }
    }

    /// Hosts are upgraded one by one.
    @Test
    void relays_ofConsecutiveVersions_joinCablesBothWays() throws Exception {
        Relay older = here;
        try (Relay newer = relay(new TrunkVersions(1, 2))) {
            here = newer;
            Pair forth = join(older);
            assertThat(listing(newer, older).total()).isEqualTo(1);
            here = older;
            Pair back = join(newer);
            assertThat(listing(older, newer).total()).isEqualTo(2);
            for (Pair pair : List.of(forth, back)) {
                send(pair.source(), "x");
                assertThat(read(pair.target(), 1)).isEqualTo("x");
            }
        }
    }

    @Test
    void relays_withoutACommonVersion_resetTheSource() throws Exception {
        try (Relay newer = relay(new TrunkVersions(2, 3));
                Socket source = connect(open(newer, "b@h2"))) {
            send(source, greeting("a@h1"));
            assertThatThrownBy(() -> source.getInputStream().read())
                    .isInstanceOf(SocketException.class);
            assertThat(cablesOf(here, newer)).isEmpty();
            assertThat(cablesOf(newer, here)).isEmpty();
        }
    }

    @Test
    void versions_common_isTheHighestOfBoth() {
        TrunkVersions middle = new TrunkVersions(3, 5);
        assertThat(middle.common(new TrunkVersions(1, 9))).hasValue(5);
        assertThat(middle.common(new TrunkVersions(1, 3))).hasValue(3);
        assertThat(middle.common(new TrunkVersions(4, 4))).hasValue(4);
        assertThat(middle.common(new TrunkVersions(1, 2))).isEmpty();
        assertThat(middle.common(new TrunkVersions(6, 7))).isEmpty();
        assertThat(middle.common(new TrunkVersions(9, 1))).as("nonsense").isEmpty();
    }

    @Test
    void pendingConnections_overTheLimit_oldestIsClosed() throws Exception {
        ManualIoThread loop = new ManualIoThread();
        try (Relay plain =
                        Relays.start(
                                loop,
                                Optional.of(plainSettings()),
                                RelayLimits.DEFAULTS,
                                Nodes.ANY_TLS);
                Socket oldest = connect(plain.trunkAddress().orElseThrow().getPort())) {
            send(oldest, new byte[] {0x65});
            loop.advance(Duration.ZERO); // lets the relay accept the connection
            // Lets the relay read the byte. Closing with unread data would send a reset.
            loop.advance(Duration.ZERO);
            List<Socket> others = new ArrayList<>();
            for (int i = 0; i < TrunkPort.MAX_PENDING_CONNECTIONS; i++) {
                others.add(connect(plain.trunkAddress().orElseThrow().getPort()));
            }
            assertThat(oldest.getInputStream().read()).isEqualTo(-1);
            for (Socket other : others) {
                other.close();
            }
        }
    }

    /// TLS hides the source's name from this relay, but the relay of the source's host can find it.
    @Test
    void remoteTlsSource_isIdentifiedByItsHostsRelay() throws Exception {
        List<InetSocketAddress> asked = new CopyOnWriteArrayList<>();
        SourceFinder knows =
                (client, server) -> {
                    asked.addAll(List.of(client, server));
                    return CompletableFuture.completedFuture(Optional.of("tls@h2"));
                };
        try (Relay other = Relays.start(Optional.of(settings(key)), knows);
                Relay asking =
                        Relays.start(Optional.of(settings(key)), new AskingOther(trunk(other)))) {
            int port =
                    ((OpenResult.Opened)
                                    get(
                                            asking.open(
                                                    new ListenerSpec(
                                                            LOOPBACK,
                                                            "b@h1",
                                                            new Target.Direct(
                                                                    List.of(address(target))),
                                                            Optional.empty(),
                                                            "unknown@h1",
                                                            PortRange.ANY,
                                                            Optional.empty(),
                                                            NotResumableReason.UNKNOWN))))
                            .port();
            Socket source = connect(port);
            sockets.add(source);
            send(source, Nodes.clientHello());
            sockets.add(accept(target));
            assertThat(cables(asking)).extracting(CableView::source).containsExactly("tls@h2");
            assertThat(asked)
                    .containsExactly(
                            (InetSocketAddress) source.getLocalSocketAddress(),
                            (InetSocketAddress) source.getRemoteSocketAddress());
        }
    }

    /// Treats every client as one on another host.
    private record AskingOther(InetSocketAddress trunk) implements SourceFinder {
        @Override
        public CompletionStage<Optional<String>> find(
                InetSocketAddress client, InetSocketAddress server) {
            throw new AssertionError("asked here");
        }

        @Override
        public Optional<InetSocketAddress> relayOf(InetAddress client) {
            return Optional.of(trunk);
        }
    }

    @Test
    void otherRelay_isAskedForItsCables() throws Exception {
        join();
        CableListing listing = listing(here, there);
        assertThat(listing.total()).isEqualTo(1);
        assertThat(listing.cables())
                .extracting(CableView::source, CableView::target, CableView::state)
                .containsExactly(tuple("a@h1", "b@h2", CableView.State.JOINED));
    }

    @Test
    void relay_ofAnotherMesh_isNotToldTheCables() throws Exception {
        join();
        try (Relay foreign = Relays.start(Optional.of(settings(foreignKey)), Relays.NO_SOURCES)) {
            assertThat(cablesOf(foreign, there)).isEmpty();
        }
    }

    @Test
    void listing_waitsForChangesOfPolicy() throws Exception {
        record Outdated(CompletableFuture<Void> changesApplied) implements Policy {
            @Override
            public Treatment between(String source, String target, Span span) {
                return Treatment.RESET;
            }
        }
        Outdated policy = new Outdated(new CompletableFuture<>());
        get(there.applyPolicy(policy));
        var listing = here.cablesOf(trunk(there)).toCompletableFuture();
        await("asked").until(() -> policy.changesApplied().getNumberOfDependents() > 0);
        assertThat(listing).isNotDone();

        policy.changesApplied().complete(null);
        assertThat(get(listing).orElseThrow().cables()).isEmpty();
    }

    @Test
    void relay_thatIsGone_hasNoListing() throws Exception {
        InetSocketAddress trunk = trunk(there);
        there.close();
        assertThat(get(here.cablesOf(trunk))).isEmpty();
    }

    @Test
    void relay_thatSaysNothing_hasNoListing_afterASecond() throws Exception {
        var listing = here.cablesOf(address(target)).toCompletableFuture();
        sockets.add(accept(target));
        hereLoop.advance(Duration.ofMillis(999));
        assertThat(listing).isNotDone();

        hereLoop.advance(Duration.ofMillis(1));

        assertThat(get(listing)).isEmpty();
    }

    private record Pair(Socket source, Socket target) {}

    private Pair join() throws Exception {
        return join(there);
    }

    private Pair join(Relay far) throws Exception {
        Socket source = connect(open(far, "b@h2"));
        byte[] greeting = greeting("a@h1");
        send(source, greeting);
        Socket reached = accept(target);
        sockets.addAll(List.of(source, reached));
        assertThat(reached.getInputStream().readNBytes(greeting.length)).isEqualTo(greeting);
        Nodes.answer(reached, source);
        return new Pair(source, reached);
    }

    private int open(Relay far, String name) throws Exception {
        return open(here, spec(far, name));
    }

    private static int open(Relay relay, ListenerSpec spec) throws Exception {
        return ((OpenResult.Opened) get(relay.open(spec))).port();
    }

    private static ListenerSpec spec(Relay far, String name) {
        return spec(trunk(far), name);
    }

    private static ListenerSpec spec(InetSocketAddress trunk, String name) {
        return new ListenerSpec(
                LOOPBACK,
                name,
                new Target.ViaTrunk(trunk),
                Optional.empty(),
                "unknown@h1",
                PortRange.ANY,
                Optional.empty(),
                NotResumableReason.UNKNOWN);
    }

    private static InetSocketAddress trunk(Relay relay) {
        return new InetSocketAddress(LOOPBACK, relay.trunkAddress().orElseThrow().getPort());
    }

    private static Optional<CableListing> cablesOf(Relay asking, Relay asked) throws Exception {
        return get(asking.cablesOf(trunk(asked)));
    }

    private static CableListing listing(Relay asking, Relay asked) throws Exception {
        return cablesOf(asking, asked).orElseThrow();
    }

    private static void applyPolicy(Relay relay, Treatment treatment) throws Exception {
        get(relay.applyPolicy((_, _, _) -> treatment));
    }

    private static List<CableView> cables(Relay relay) throws Exception {
        return get(relay.cables());
    }

    private Relay relay(TrunkVersions versions) throws IOException {
        TrunkSettings settings = settings(key);
        return new Relay(
                new ManualIoThread(),
                Optional.of(settings),
                settings.tls(),
                versions,
                RelayLimits.DEFAULTS,
                Relays.NO_SOURCES,
                Nodes.ANY_TLS);
    }

    private Relay plain(TrunkVersions versions) throws IOException {
        return new Relay(
                new ManualIoThread(),
                Optional.of(plainSettings()),
                Optional::empty,
                versions,
                RelayLimits.DEFAULTS,
                Relays.NO_SOURCES,
                Nodes.ANY_TLS);
    }

    private TrunkSettings settings(TrunkSettings.Tls tls) {
        return new TrunkSettings(
                new InetSocketAddress(LOOPBACK, 0), () -> Optional.of(tls), this::find);
    }

    private TrunkSettings plainSettings() {
        return new TrunkSettings(new InetSocketAddress(LOOPBACK, 0), Optional::empty, this::find);
    }

    private Optional<Target.Direct> find(String name, InetAddress caller) {
        return name.equals("b@h2")
                ? Optional.of(new Target.Direct(List.of(address(target))))
                : Optional.empty();
    }
}
