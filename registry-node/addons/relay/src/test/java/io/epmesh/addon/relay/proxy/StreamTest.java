package io.epmesh.addon.relay.proxy;

import static io.epmesh.addon.relay.proxy.Nodes.assertReset;
import static io.epmesh.addon.relay.proxy.Nodes.assertSilent;
import static io.epmesh.addon.relay.proxy.Nodes.await;
import static io.epmesh.addon.relay.proxy.Nodes.get;
import static io.epmesh.addon.relay.proxy.Nodes.read;
import static io.epmesh.addon.relay.proxy.Nodes.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.api.NotResumableReason;
import io.epmesh.addon.relay.api.Policy;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.addon.relay.rules.Bandwidth;
import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.base.ManualIoThread;
import io.epmesh.base.network.RoundTrip;
import io.epmesh.core.lookup.StreamPort;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests what the two clients of a stream learn from one relay, and from two with a trunk.
@ParameterizedClass
@EnumSource(Policy.Span.class)
class StreamTest {
    private static final String TICKET = "0123456789abcdef".repeat(2);
    private static final String ACCEPTED = "epmesh-stream!\1";
    private static final Treatment CUT = new Treatment(Effect.stall(), Effect.stall());

    private final RelayLoop server =
            new RelayLoop(new ManualIoThread(), new ReadSizes(new HeldBytes(1 << 20)));
    private final ServerSocket distribution = Nodes.listening();
    private final ServerSocket streams = Nodes.listening();
    private final List<Socket> sockets = new ArrayList<>();
    private final ManualIoThread lastLoop = new ManualIoThread();
    private final Relay first;
    private final Relay last;
    private Target destination;
    private volatile Optional<StreamPort> sourcePort = Optional.empty();

    StreamTest(Policy.Span span) throws IOException {
        Target.Direct node =
                new Target.Direct(
                        List.of(Nodes.address(distribution)),
                        Optional.of(new StreamPort(Nodes.address(streams), TICKET)));
        TrunkSettings trunk =
                new TrunkSettings(
                        new InetSocketAddress(Nodes.LOOPBACK, 0),
                        Optional::empty,
                        (_, _) -> Optional.of(node));
        last = Relays.start(lastLoop, Optional.of(trunk), RelayLimits.DEFAULTS, Nodes.ANY_TLS);
        first =
                span == Policy.Span.WHOLE
                        ? last
                        : Relays.start(Optional.empty(), Relays.NO_SOURCES);
        destination =
                span == Policy.Span.WHOLE
                        ? node
                        : new Target.ViaTrunk(last.trunkAddress().orElseThrow());
    }

    @AfterEach
    void close() throws IOException {
        first.close();
        last.close();
        server.shutDown(() -> {});
        distribution.close();
        streams.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    /// If a node halts, the other node's next ack makes its kernel drop all that it has not sent.
    @Test
    void bandwidthLimit_leavesNoDataInTheSendersSocket() throws Exception {
        Relays.Ends ends = stream();
        var limit =
                new Effect.Slow(Duration.ZERO, Duration.ZERO, Optional.of(new Bandwidth(1_000)));
        applyPolicy(first, new Treatment(limit, Effect.open()));
        String data = "x".repeat(3 << 20);

        // The clock stands still, and with this buffer the write returns only if the relay reads.
        ends.source().setSendBufferSize(4 << 10);
        get(
                CompletableFuture.runAsync(
                        () -> assertThatNoException().isThrownBy(() -> send(ends.source(), data))));
        ends.source().close();
        applyPolicy(first, Treatment.OPEN);

        assertThat(rest(ends.target())).isEqualTo(data + " CLOSED");
    }

    @Test
    void nodeCloses_theOtherGetsItsDataAndThenTheNotice() throws Exception {
        Relays.Ends ends = stream();
        assertThat(get(first.cablesOf(last.trunkAddress().orElseThrow())).orElseThrow().cables())
                .singleElement()
                .matches(CableView::resumable);

        send(ends.source(), "last words");
        ends.source().close();

        assertThat(rest(ends.target())).isEqualTo("last words CLOSED");
        ends.target().close();
        awaitNoCables();
    }

    @Test
    void nodeEndsWhileItIsWrittenTo_itsDelayedDataStillArrives() throws Exception {
        Relays.Ends ends = stream();
        applyPolicy(
                first,
                new Treatment(
                        new Effect.Slow(Duration.ofMinutes(1), Duration.ZERO), Effect.open()));
        send(ends.source(), "last words");
        ends.source().close();
        ends.target().getOutputStream().write(new byte[32 << 20]); // more than all buffers hold

        applyPolicy(first, Treatment.OPEN);

        assertThat(rest(ends.target())).isIn("last words CLOSED", "last words LOST");
        ends.target().close();
        awaitNoCables();
    }

    @Test
    void nodeIsKilled_otherNodeGetsClosedMarker() throws Exception {
        Relays.Ends ends = stream();
        streams.close();
        abort(ends.target());

        assertThat(rest(ends.source())).isEqualTo(" CLOSED");
    }

    @Test
    void callerRegistersAfterItHasConnected_isProbedWhenItsConnectionBreaks() throws Exception {
        Relays.Ends ends = stream();
        sourcePort = Optional.of(new StreamPort(Nodes.address(streams), TICKET));

        abort(ends.source());

        assertThat(read(accept(streams), 47)).isEqualTo("epmesh-stream?\0" + TICKET);
    }

    @Test
    void connectionBreaks_andTheNodeIsSilent_isLost() throws Exception {
        Relays.Ends ends = stream();
        abort(ends.target());
        answer(0, "");

        lastLoop.advance(Duration.ofMillis(500));

        assertThat(rest(ends.source())).isEqualTo(" LOST");
    }

    @Test
    void relayStops_givesNoNotice_evenDuringACut() throws Exception {
        Relays.Ends ends = stream();
        applyPolicy(first, CUT);
        last.close();

        assertReset(ends.target());
        applyPolicy(first, Treatment.OPEN);
        assertReset(ends.source());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void resetAtOneRelay_fixedAtOnce_reachesBothNodes(boolean isAtFirst) throws Exception {
        Relays.Ends ends = stream();
        applyPolicy(isAtFirst ? first : last, Treatment.RESET);
        applyPolicy(isAtFirst ? first : last, Treatment.OPEN);

        assertThat(rest(ends.source())).isEqualTo(" RESET");
        assertThat(rest(ends.target())).isEqualTo(" RESET");
        awaitNoCables();
    }

    @Test
    void endCablesOf_aNode_tellsBothEnds_unlessTheyAreCut() throws Exception {
        Relays.Ends ends = stream();
        get(first.endCablesOf(Set.of("other@h1")));
        applyPolicy(first, CUT);
        get(first.endCablesOf(Set.of("a@h1")));
        applyPolicy(first, Treatment.OPEN);
        assertThat(get(first.cables())).hasSize(1);

        var closed = first.endCablesOf(Set.of("a@h1"));

        for (Socket node : List.of(ends.source(), ends.target())) {
            assertThat(rest(node)).isEqualTo(" RESET");
            node.close();
        }
        get(closed);
    }

    @Test
    void nodeClosesDuringACut_theOtherLearnsItAtTheFix() throws Exception {
        Relays.Ends ends = stream();
        applyPolicy(first, CUT);
        ends.source().close();
        assertSilent(ends.target());

        applyPolicy(first, Treatment.OPEN);

        assertThat(rest(ends.target())).isIn(" RESET", " CLOSED");
    }

    @ParameterizedTest
    @ValueSource(strings = {"epmesh-stream!\0", "epmesh-stream?\1", "220"})
    void portThatDoesNotAccept_getsNoByteOfTheSource(String answer) throws Exception {
        Socket resuming = connect(ConnectMode.RESUME_STREAM);
        assertThat(answer(2, answer).getInputStream().read()).isEqualTo(-1);
        assertThat(read(resuming, 100)).isEqualTo("NOT_REACHED");

        Socket opening = connect(ConnectMode.OPEN_STREAM);
        assertThat(answer(1, answer).getInputStream().read()).isEqualTo(-1);
        assertThat(read(opening, 6)).isEqualTo("JOINED");
        send(opening, "GET / HTTP/1.0\r\n\r\n");
        assertReset(accept(distribution));
    }

    @Test
    void open_closedPortBehindARunningRelay_differsFromARelayThatIsDown() throws Exception {
        destination = new Target.ViaTrunk(last.trunkAddress().orElseThrow());
        distribution.close();
        streams.close();
        try (Relay other = Relays.start(Optional.empty(), Relays.NO_SOURCES)) {
            assertThat(read(connect(other, ConnectMode.OPEN_STREAM), 100)).isEqualTo("PORT_CLOSED");
            assertThat(read(connect(other, ConnectMode.RESUME_STREAM), 100))
                    .isEqualTo("NOT_REACHED");

            destination = new Target.ViaTrunk(Nodes.address(distribution));
            assertThat(read(connect(other, ConnectMode.OPEN_STREAM), 100)).isEqualTo("NOT_REACHED");
        }
    }

    @Test
    void resume_followsTheRulesOfTheOtherRelay() throws Exception {
        destination = new Target.ViaTrunk(last.trunkAddress().orElseThrow());
        try (Relay other = Relays.start(Optional.empty(), Relays.NO_SOURCES)) {
            applyPolicy(last, new Treatment(Effect.open(), Effect.stall()));
            assertThat(read(connect(other, ConnectMode.RESUME_STREAM), 100))
                    .isEqualTo("NOT_REACHED");
            assertSilent(streams);
            applyPolicy(last, Treatment.RESET);
            assertThat(read(connect(other, ConnectMode.RESUME_STREAM), 100)).isEqualTo("ENDED");
        }
    }

    @Test
    @Tag("integration")
    void resume_manyAtASlowRelay_beginsOnlyAFewHandshakes(@TempDir Path keys) throws Exception {
        Optional<TrunkSettings.Tls> tls = Optional.of(TrunkKeys.make(keys, "mesh"));
        destination = new Target.ViaTrunk(Nodes.address(distribution));
        try (Relay other =
                Relays.startWithoutTrunk(
                        new ManualIoThread(), tls, RelayLimits.DEFAULTS, Nodes.ANY_TLS)) {
            for (int i = 0; i < 20; i++) {
                connect(other, ConnectMode.RESUME_STREAM);
            }

            for (int i = 0; i < ResumeQueue.MAX_CONNECTING; i++) {
                accept(distribution);
            }
            assertSilent(distribution);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"OPEN_STREAM", "RESUME_STREAM"})
    void join_onASlowLink_waitsLongerAndTellsTheClient(ConnectMode mode) throws Exception {
        destination = new Target.ViaTrunk(Nodes.address(distribution));
        ManualIoThread loop = new ManualIoThread();
        RoundTrip link = new RoundTrip(Duration.ofSeconds(2).toNanos());
        RelayLimits limits = RelayLimits.DEFAULTS.following(_ -> link);
        try (Relay relay =
                Relays.startWithoutTrunk(loop, Optional.empty(), limits, Nodes.ANY_TLS)) {
            Socket source = connect(relay, mode);
            assertThat(read(accept(distribution), 2)).isEqualTo("er");

            loop.advance(Duration.ofSeconds(13));
            assertThat(read(source, 7)).isEqualTo("DELAYED");

            loop.advance(Duration.ofSeconds(2));
            assertThat(read(source, 11)).isEqualTo("NOT_REACHED");
        }
    }

    @Test
    void resume_unresponsiveNodes_doNotBlockOtherAttempts() throws Exception {
        Socket oldest = connect(ConnectMode.RESUME_STREAM);
        Socket itsTarget = answer(2, "");
        for (int i = 0; i < 8; i++) {
            connect(ConnectMode.RESUME_STREAM);
            answer(2, "");
        }

        send(itsTarget, ACCEPTED);

        assertThat(read(oldest, 6)).isEqualTo("STREAM");
    }

    @Test
    void plainCable_streamRefused_isListedWithTheReason() throws Exception {
        for (String answer : List.of("epmesh-stream!\0", "epmesh-stream!\2", "220")) {
            Socket source = connect(ConnectMode.OPEN_STREAM);
            answer(1, answer);
            assertThat(read(source, 6)).isEqualTo("JOINED");
        }

        assertThat(get(first.cablesOf(last.trunkAddress().orElseThrow())).orElseThrow().cables())
                .map(CableView::notResumableReason)
                .containsExactly(
                        NotResumableReason.TARGET_DECLINED,
                        NotResumableReason.TARGET_FULL,
                        NotResumableReason.PORT_NOT_REACHED);
    }

    /// Just after a peer's restart, the relay must wait for the target to register. Otherwise the
    /// connection would not be resumable, and would break at the next restart.
    @ParameterizedTest
    @ValueSource(ints = {3, 1_000})
    void open_beforeTheNodeHasRegisteredAgain_waitsForItAWhile(int looks) throws Exception {
        destination = registeredAfter(looks);
        Socket source = connect(last, ConnectMode.OPEN_STREAM);
        await("the cable waits").until(() -> !get(last.cables()).isEmpty());

        for (int i = 0; i < Math.min(looks - 1, 50); i++) {
            lastLoop.advance(Duration.ofMillis(50));
        }

        if (looks == 3) {
            answer(1, ACCEPTED);
        }
        assertThat(read(source, 6)).isEqualTo(looks == 3 ? "STREAM" : "JOINED");
    }

    private Target.Direct registeredAfter(int looks) {
        List<InetSocketAddress> addresses = List.of(Nodes.address(distribution));
        return looks == 0
                ? new Target.Direct(
                        addresses, Optional.of(new StreamPort(Nodes.address(streams), TICKET)))
                : new Target.Direct(
                        addresses, Optional.empty(), Optional.of(() -> registeredAfter(looks - 1)));
    }

    private Relays.Ends stream() throws IOException {
        Socket source = connect(ConnectMode.OPEN_STREAM);
        Socket target = answer(1, ACCEPTED + "x");
        assertThat(read(source, 11)).isEqualTo("STREAM\0\0\0\1x");
        return new Relays.Ends(source, target);
    }

    private Socket answer(int requestType, String answer) throws IOException {
        Socket call = accept(streams);
        assertThat(read(call, 47)).isEqualTo("epmesh-stream?" + (char) requestType + TICKET);
        send(call, answer);
        return call;
    }

    private Socket accept(ServerSocket port) throws IOException {
        sockets.add(Nodes.accept(port));
        return sockets.getLast();
    }

    private Socket connect(ConnectMode mode) throws IOException {
        return connect(first, mode);
    }

    private Socket connect(Relay relay, ConnectMode mode) throws IOException {
        ChannelHandler handingOver =
                new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelActive(ChannelHandlerContext context) {
                        context.pipeline().remove(this);
                        relay.takeOver(
                                new Handover(
                                        context.channel(),
                                        "a@h1",
                                        "b@h2",
                                        destination,
                                        mode,
                                        NotResumableReason.UNKNOWN,
                                        () -> sourcePort,
                                        it -> it.name().getBytes(StandardCharsets.UTF_8)));
                    }
                };
        Channel listener =
                server.accepting()
                        .childOption(ChannelOption.AUTO_READ, false)
                        .childHandler(handingOver)
                        .bind(Nodes.LOOPBACK, 0)
                        .syncUninterruptibly()
                        .channel();
        sockets.add(Nodes.connect(((InetSocketAddress) listener.localAddress()).getPort()));
        return sockets.getLast();
    }

    /// The data of all further frames, and the notice after them.
    private static String rest(Socket node) throws IOException {
        DataInputStream in = new DataInputStream(node.getInputStream());
        StringBuilder data = new StringBuilder();
        int length;
        while ((length = in.readInt()) > 0) {
            data.append(read(node, length));
        }
        return data + " " + List.of("CLOSED", "RESET", "LOST").get(-length);
    }

    private static void abort(Socket socket) throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
    }

    private static void applyPolicy(Relay relay, Treatment treatment) throws Exception {
        get(relay.applyPolicy((_, _, _) -> treatment));
    }

    private void awaitNoCables() throws Exception {
        await("no cable is left")
                .until(() -> get(first.cables()).isEmpty() && get(last.cables()).isEmpty());
    }
}
