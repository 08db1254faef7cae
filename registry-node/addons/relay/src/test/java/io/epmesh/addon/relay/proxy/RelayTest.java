package io.epmesh.addon.relay.proxy;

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

import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.api.NotResumableReason;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.base.ManualIoThread;
import io.epmesh.base.network.PortRange;
import io.epmesh.base.network.RoundTrip;
import io.epmesh.base.threads.Deadlines;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the cables of one relay, between real sockets.
class RelayTest {
    private static final Effect OPEN = Effect.open();
    private static final Effect STALLED = Effect.stall();
    private static final Treatment CUT = new Treatment(STALLED, STALLED);
    private static final RelayLimits LIMITS =
            new RelayLimits(
                    4,
                    RelayLimits.DEFAULTS.heldBytes(),
                    2,
                    Duration.ofSeconds(30),
                    Duration.ofSeconds(15),
                    Duration.ofSeconds(5),
                    Deadlines.DEFAULT,
                    _ -> RoundTrip.FAST);

    private static final int BLOCK_BYTES = 64 << 10;

    private final ManualIoThread loop = new ManualIoThread();
    private Relay relay;

    /// The sockets of all pairs: the garbage collector would close those that a test ignores.
    private final List<Socket> sockets = new ArrayList<>();

    private ServerSocket target;

    @BeforeEach
    void start() throws IOException {
        relay = Relays.start(loop, Optional.empty(), LIMITS, Nodes.ANY_TLS);
        target = Nodes.listening();
    }

    @AfterEach
    void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        relay.close();
        target.close();
    }

    @Test
    void cable_openBothWays_carriesBytesAndEnds() throws Exception {
        Pair pair = join();
        send(pair.source(), "ping");
        assertThat(read(pair.target(), 4)).isEqualTo("ping");
        send(pair.target(), "pong!");
        assertThat(read(pair.source(), 5)).isEqualTo("pong!");

        pair.source().shutdownOutput();
        assertThat(pair.target().getInputStream().read()).isEqualTo(-1);
        send(pair.target(), "late");
        assertThat(read(pair.source(), 4)).isEqualTo("late");
        pair.target().close();
        assertThat(pair.source().getInputStream().read()).isEqualTo(-1);
        await("no cable").until(() -> cables().isEmpty());
    }

    @Test
    void cable_ofMegabytesBothWays_arrivesWhole() throws Exception {
        Pair pair = join();
        int bytes = 16 << 20;
        FutureTask<?> there = inThread(() -> flood(pair.source(), bytes));
        FutureTask<?> back = inThread(() -> flood(pair.target(), bytes));
        FutureTask<?> reader = inThread(() -> checkFlood(pair.source(), bytes));
        checkFlood(pair.target(), bytes);
        reader.get();
        there.get();
        back.get();
        await("all counted")
                .until(() ->
                        cables().getFirst().bytesToSource() == bytes + Nodes.STATUS_OK.length()
                                && cables().getFirst().bytesToTarget()
                                        == bytes + greeting("a@h1").length);
    }

    @Test
    void cable_receiverDoesNotRead_appliesBackpressure() throws Exception {
        assertWaitsForTheTarget(join());
    }

    /// Covers the workaround for a Netty bug: a write that has to wait on a half-closed socket
    /// fails, which silently truncates the data.
    @Test
    void cable_halfClosedReceiverReadsLate_losesNoData() throws Exception {
        Pair pair = join();
        pair.target().shutdownOutput();
        assertThat(pair.source().getInputStream().read()).isEqualTo(-1);
        assertWaitsForTheTarget(pair);
    }

    private void assertWaitsForTheTarget(Pair pair) throws Exception {
        pair.source().setSendBufferSize(64 << 10);
        Thread sender = Thread.startVirtualThread(() -> flood(pair.source(), 64 << 20));
        long[] last = {-1};
        await("nothing more passes")
                .until(() -> {
                    long now = cables().getFirst().bytesToTarget();
                    boolean same = now == last[0] && now > 64 << 10;
                    last[0] = now;
                    return same && !sender.join(Duration.ofMillis(200));
                });
        assertThat(last[0]).isLessThan(32 << 20);
        checkFlood(pair.target(), 64 << 20);
        sender.join();
    }

    @Test
    void reset_ofOneEnd_resetsTheOther() throws Exception {
        Pair pair = join();
        pair.source().setSoLinger(true, 0);
        pair.source().close();
        assertThatThrownBy(() -> pair.target().getInputStream().read())
                .isInstanceOf(SocketException.class);
        await("no cable").until(() -> cables().isEmpty());
    }

    @Test
    void cut_ofAnOpenCable_withholdsBytesUntilTheFix() throws Exception {
        Pair pair = join();
        applyPolicy(CUT);
        send(pair.source(), "withheld");
        send(pair.target(), "as well");
        assertSilent(pair.target());
        assertSilent(pair.source());
        applyPolicy(Treatment.OPEN);
        assertThat(read(pair.target(), 8)).isEqualTo("withheld");
        assertThat(read(pair.source(), 7)).isEqualTo("as well");
    }

    @Test
    void cut_andOneEndCloses_resetsTheOtherAtTheFixAndReplaysNothing() throws Exception {
        Pair pair = join();
        applyPolicy(CUT);
        send(pair.source(), "never");
        pair.source().close();
        await("seen").until(() -> cables().getFirst().state() == CableView.State.BROKEN);
        assertSilent(pair.target());
        applyPolicy(Treatment.OPEN);
        assertThatThrownBy(() -> pair.target().getInputStream().read())
                .isInstanceOf(SocketException.class);
        await("no cable").until(() -> cables().isEmpty());
    }

    @Test
    void cut_andOneEndIsReset_hidesItUntilTheFix() throws Exception {
        Pair pair = join();
        applyPolicy(CUT);
        pair.target().setSoLinger(true, 0);
        pair.target().close();
        await("seen").until(() -> cables().getFirst().state() == CableView.State.BROKEN);
        assertSilent(pair.source());
        applyPolicy(Treatment.OPEN);
        assertThatThrownBy(() -> pair.source().getInputStream().read())
                .isInstanceOf(SocketException.class);
    }

    @Test
    void cut_oneWay_forwardsOppositeDirection() throws Exception {
        Pair pair = join();
        applyPolicy(new Treatment(STALLED, OPEN));
        send(pair.source(), "no");
        send(pair.target(), "yes");
        assertThat(read(pair.source(), 3)).isEqualTo("yes");
        assertSilent(pair.target());
        pair.target().close(); // like a node whose tick has timed out
        assertThat(pair.source().getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void cut_newConnection_waitsUntilTheFix() throws Exception {
        applyPolicy(CUT);
        try (Socket source = connect(open("b@h1"))) {
            send(source, greeting("a@h1"));
            await("waits").until(() -> state().equals(List.of(CableView.State.WAITING)));
            assertSilent(target);
            applyPolicy(Treatment.OPEN);
            try (Socket reached = accept(target)) {
                assertThat(reached.getInputStream().readNBytes(greeting("a@h1").length))
                        .isEqualTo(greeting("a@h1"));
            }
        }
    }

    @Test
    void cut_andAWaitingSourceGivesUp_leavesNothing() throws Exception {
        applyPolicy(CUT);
        try (Socket source = connect(open("b@h1"))) {
            send(source, greeting("a@h1"));
            await("waits").until(() -> state().equals(List.of(CableView.State.WAITING)));
        }
        await("no cable").until(() -> cables().isEmpty());
    }

    @Test
    void policyOfReset_resetsOldAndNewCables() throws Exception {
        Pair pair = join();
        applyPolicy(Treatment.RESET);
        assertThatThrownBy(() -> pair.target().getInputStream().read())
                .isInstanceOf(SocketException.class);
        assertThatThrownBy(() -> pair.source().getInputStream().read())
                .isInstanceOf(SocketException.class);
        try (Socket source = connect(open("b@h1"))) {
            send(source, greeting("a@h1"));
            assertThatThrownBy(() -> source.getInputStream().read())
                    .isInstanceOf(SocketException.class);
        }
    }

    @Test
    void policy_ofOnePair_leavesOthersAlone() throws Exception {
        Pair one = join("a@h1", "b@h1");
        Pair other = join("c@h1", "b@h1");
        get(relay.applyPolicy((source, _, _) -> source.equals("a@h1") ? CUT : Treatment.OPEN));
        send(one.source(), "no");
        send(other.source(), "yes");
        assertThat(read(other.target(), 3)).isEqualTo("yes");
        assertSilent(one.target());
    }

    @Test
    void delay_oneWay_addsLatencyAndKeepsOrder() throws Exception {
        Pair pair = join();
        applyPolicy(
                new Treatment(new Effect.Slow(Duration.ofMillis(80), Duration.ofMillis(40)), OPEN));
        StringBuilder sent = new StringBuilder();
        for (int i = 0; i < 50; i++) {
            send(pair.source(), i + ",");
            sent.append(i).append(',');
        }
        pair.source().shutdownOutput();
        assertSilent(pair.target());
        loop.advance(Duration.ofMillis(79));
        assertSilent(pair.target());

        assertThat(loop.advanceDuring(Duration.ofMillis(10), () -> read(pair.target(), 1 << 20)))
                .isEqualTo(sent.toString());
    }

    @Test
    void delay_removed_forwardsQueuedData() throws Exception {
        Pair pair = join();
        applyPolicy(new Treatment(new Effect.Slow(Duration.ofMinutes(1), Duration.ZERO), OPEN));
        send(pair.source(), "soon");
        assertSilent(pair.target());
        applyPolicy(Treatment.OPEN);
        assertThat(read(pair.target(), 4)).isEqualTo("soon");
    }

    @Test
    void target_thatRefuses_resetsTheSource() throws Exception {
        int port = open("b@h1");
        target.close();
        try (Socket source = connect(port)) {
            send(source, greeting("a@h1"));
            assertThatThrownBy(() -> source.getInputStream().read())
                    .isInstanceOf(SocketException.class);
        }
        await("no cable").until(() -> cables().isEmpty());
    }

    @Test
    void cables_beyondTheLimit_areReset() throws Exception {
        for (int i = 0; i < LIMITS.cables(); i++) {
            join("a" + i + "@h1", "b@h1");
        }
        Nodes.assertReset(() -> connect(open("b@h1")));
        assertThat(cables()).hasSize(LIMITS.cables());
    }

    @Test
    void open_ofEqualSpecs_sharesAListenerAndIsBounded() throws Exception {
        int port = open("b@h1");
        assertThat(open("b@h1")).isEqualTo(port);
        assertThat(open("c@h1")).isNotEqualTo(port);
        assertThat(result("d@h1"))
                .isEqualTo(new OpenResult.Refused("the limit of 2 listeners is reached"));
    }

    /// A container can connect without a listener, and the host's own nodes cannot.
    @Test
    void open_forContainers_leavesHalfOfTheListenersToOthers() throws Exception {
        open("b@h1");

        assertThat(get(relay.open(forContainer("c@h1")))).isInstanceOf(OpenResult.Refused.class);
        assertThat(result("c@h1")).isInstanceOf(OpenResult.Opened.class);
    }

    private ListenerSpec forContainer(String target) {
        return new ListenerSpec(
                LOOPBACK,
                target,
                new Target.Direct(List.of(new InetSocketAddress(LOOPBACK, 1))),
                Optional.empty(),
                "a@c1",
                PortRange.ANY,
                Optional.of(LOOPBACK),
                NotResumableReason.SOURCE_DECLINED);
    }

    @Test
    void open_withinARangeOfPorts_takesOneThatIsFree() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, LOOPBACK)) {
            int first = taken.getLocalPort();
            int last = Math.min(first + 500, 0xffff);
            assertThat(result("b@h1", new PortRange(first, first)))
                    .isInstanceOf(OpenResult.Refused.class);
            assertThat(result("b@h1", new PortRange(first, last)))
                    .isInstanceOfSatisfying(
                            OpenResult.Opened.class,
                            opened -> assertThat(opened.port()).isBetween(first + 1, last));
        }
    }

    @Test
    void listener_idleTimeout_closesButKeepsCables() throws Exception {
        Pair pair = join();
        int port = pair.source().getPort();
        loop.advance(LIMITS.listenerIdle().minusSeconds(1));
        connect(port).close();

        loop.advance(LIMITS.listenerIdle().dividedBy(2));

        loop.advance(Duration.ZERO); // NIO frees a socket when it next polls
        assertThatThrownBy(() -> connect(port)).isInstanceOf(ConnectException.class);
        send(pair.source(), "still");
        assertThat(read(pair.target(), 5)).isEqualTo("still");
    }

    @Test
    void source_thatSaysNothing_isClosed() throws Exception {
        try (Socket source = connect(open("b@h1"))) {
            send(source, new byte[] {0});
            loop.advance(Duration.ZERO); // lets the relay accept the connection
            loop.advance(LIMITS.firstMessage().minusMillis(1));
            assertSilent(source);

            loop.advance(Duration.ofMillis(1));

            assertThat(source.getInputStream().read()).isEqualTo(-1);
        }
    }

    private record Pair(Socket source, Socket target) {}

    private Pair join() throws Exception {
        return join("a@h1", "b@h1");
    }

    private Pair join(String sourceName, String targetName) throws Exception {
        Socket source = connect(open(targetName));
        byte[] greeting = greeting(sourceName);
        send(source, greeting);
        Socket reached = accept(target);
        sockets.addAll(List.of(source, reached));
        assertThat(reached.getInputStream().readNBytes(greeting.length)).isEqualTo(greeting);
        Nodes.answer(reached, source);
        return new Pair(source, reached);
    }

    private int open(String name) throws Exception {
        return ((OpenResult.Opened) result(name)).port();
    }

    private OpenResult result(String name) throws Exception {
        return result(name, PortRange.ANY);
    }

    private OpenResult result(String name, PortRange ports) throws Exception {
        ListenerSpec spec =
                new ListenerSpec(
                        LOOPBACK,
                        name,
                        new Target.Direct(List.of(address(target))),
                        Optional.empty(),
                        "unknown@h1",
                        ports,
                        Optional.empty(),
                        NotResumableReason.UNKNOWN);
        return get(relay.open(spec));
    }

    private void applyPolicy(Treatment treatment) throws Exception {
        get(relay.applyPolicy((_, _, _) -> treatment));
    }

    private List<CableView> cables() throws Exception {
        return get(relay.cables());
    }

    private List<CableView.State> state() throws Exception {
        return cables().stream().map(CableView::state).toList();
    }

    private static FutureTask<?> inThread(Runnable work) {
        FutureTask<?> task = new FutureTask<>(work, true);
        Thread.startVirtualThread(task);
        return task;
    }

    private static void flood(Socket socket, int bytes) {
        try {
            for (int sent = 0; sent < bytes; sent += BLOCK_BYTES) {
                send(socket, block(sent));
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static void checkFlood(Socket socket, int bytes) {
        try {
            for (int read = 0; read < bytes; read += BLOCK_BYTES) {
                byte[] arrived = socket.getInputStream().readNBytes(BLOCK_BYTES);
                assertThat(Arrays.mismatch(arrived, block(read)))
                        .as("the first wrong or missing byte after %d", read)
                        .isEqualTo(-1);
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /// Each block differs, so that a lost or repeated one is noticed.
    private static byte[] block(int offset) {
        byte[] block = new byte[BLOCK_BYTES];
        new SplittableRandom(offset).nextBytes(block);
        return block;
    }
}
