package io.epmesh.epmd.handshake;

import static io.epmesh.base.Waits.HANG;
import static io.epmesh.base.Waits.HANG_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.base.TestPorts;
import io.epmesh.epmd.handshake.HandshakeResult.Accepts;
import io.epmesh.epmd.handshake.HandshakeResult.Encrypted;
import io.epmesh.epmd.handshake.HandshakeResult.Identified;
import io.epmesh.epmd.handshake.HandshakeResult.NotAllowed;
import io.epmesh.epmd.handshake.HandshakeResult.OutOfSockets;
import io.epmesh.epmd.handshake.HandshakeResult.Refused;
import io.netty.channel.ChannelException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DistributionHandshakeTest {
    private static final String OK = "0003736f6b";
    private static final String CHALLENGE =
            "0016" + "4e" + "0000000d07df7fbd" + "1a2b3c4d" + "673a1b2c" + "0003" + "614068";
    private static final HandshakeResult NODE =
            new Identified("a@h", OptionalLong.of(0x673a1b2cL), Optional.empty());

    private final DistributionHandshake handshake =
            new DistributionHandshake(HANG, Optional::empty);
    private final ManualTimers timers = new ManualTimers();
    private final DistributionHandshake timed = Handshakes.timedBy(timers::sleep);

    @AfterEach
    void close() {
        handshake.close();
        timed.close();
    }

    @Test
    void ask_answerInOnePiece_identifiesAndDisconnects() throws Exception {
        try (FakeNode node = new FakeNode(hex(OK + CHALLENGE))) {
            assertThat(result(handshake, node, 6)).isEqualTo(NODE);
            assertThat(node.hungUp()).isTrue();
        }
    }

    /// An exception here, when the process has no file descriptors left, would stop a peer that is
    /// checking orphans, and keep it from learning names.
    @Test
    void ask_noFileDescriptors_returnsOutOfSockets() throws Exception {
        InetSocketAddress address = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 1);
        try (DistributionHandshake poor =
                new DistributionHandshake(
                        HANG,
                        Optional::empty,
                        () -> {
                            throw new ChannelException(
                                    "Failed to open a socket.",
                                    new SocketException("Too many open files"));
                        },
                        timers::sleep)) {
            HandshakeResult none = new OutOfSockets("Too many open files");
            assertThat(
                            poor.ask(address, 6)
                                    .toCompletableFuture()
                                    .get(HANG.toSeconds(), TimeUnit.SECONDS))
                    .isEqualTo(none);
            assertThat(
                            poor.reach(address)
                                    .toCompletableFuture()
                                    .get(HANG.toSeconds(), TimeUnit.SECONDS))
                    .isEqualTo(none);
        }
    }

    @Test
    void ask_answerByteByByte_identifies() throws Exception {
        byte[] answer = hex(OK + CHALLENGE);
        byte[][] pieces = new byte[answer.length][];
        for (int i = 0; i < answer.length; i++) {
            pieces[i] = new byte[] {answer[i]};
        }
        try (FakeNode node = new FakeNode(pieces)) {
            assertThat(result(handshake, node, 6)).isEqualTo(NODE);
        }
    }

    @Test
    void ask_version5_sendsTheOldMessageAndGetsNoCreation() throws Exception {
        String challenge = "000e" + "6e" + "0005" + "00df7fbd" + "1a2b3c4d" + "614068";
        try (FakeNode node = new FakeNode(hex(OK + challenge))) {
            assertThat(result(handshake, node, 5))
                    .isEqualTo(new Identified("a@h", OptionalLong.empty(), Optional.empty()));
            assertThat(node.sendName()).startsWith('n', 0, 5);
        }
    }

    @Test
    void ask_again_usesTheSameFixedName() throws Exception {
        String first = askForOwnName();
        assertThat(first)
                .matches("-epmesh-probe-\\d+@probe")
                .isEqualTo(ProbeName.FOR_IDENTITY.text());
        assertThat(askForOwnName()).isEqualTo(first);
    }

    @Test
    void probeNames_ofFourteenHosts_needAtMostThreeRounds() {
        List<List<Integer>> waiting = new ArrayList<>();
        for (int host = 1; host <= 14; host++) {
            waiting.add(ProbeName.numbers(InetAddress.ofLiteral("10.0.0." + host).hashCode()));
        }
        for (int round = 0; round < 3; round++) {
            Set<Integer> taken = new HashSet<>();
            int attempt = round;
            waiting.removeIf(numbers -> taken.add(numbers.get(attempt)));
        }

        assertThat(waiting).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"snok", "salive"})
    void ask_everyNameIsInUse_triesEachOnceAndAccepts(String status) throws Exception {
        Set<String> names = new HashSet<>();
        try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            node.setSoTimeout(HANG_MILLIS);
            CompletionStage<HandshakeResult> result =
                    timed.ask((InetSocketAddress) node.getLocalSocketAddress(), 6);
            for (int i = 0; i < ProbeName.LIMIT; i++) {
                try (Socket caller = i == 0 ? FakeNode.afterClientHello(node) : node.accept()) {
                    DataInputStream in = new DataInputStream(caller.getInputStream());
                    in.skipNBytes(2 + 1 + 8 + 4);
                    names.add(in.readUTF());
                    new DataOutputStream(caller.getOutputStream()).writeUTF(status);
                }
            }
            assertThat(result).succeedsWithin(HANG).isEqualTo(new Accepts());
        }
        assertThat(names).hasSize(ProbeName.LIMIT);
    }

    @Test
    void ask_nodeWithAnAllowList_isNotAllowed() throws Exception {
        try (FakeNode node = new FakeNode(hex("000c73"), ascii("not_allowed"))) {
            assertThat(result(handshake, node, 6)).isEqualTo(new NotAllowed(false));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"s", "sother", "ok", "xok"})
    void ask_statusOtherThanOk_accepts(String status) throws Exception {
        byte[] length = {0, (byte) status.length()};
        try (FakeNode node = new FakeNode(length, ascii(status))) {
            assertThat(result(handshake, node, 6)).isEqualTo(new Accepts());
        }
    }

    @Test
    void ask_tlsAlert_isEncrypted() throws Exception {
        try (FakeNode node = new FakeNode(hex("15"), hex("030300020246"))) {
            assertThat(result(handshake, node, 6)).isEqualTo(new Encrypted());
        }
    }

    @Test
    void reach_sendsNothingAndDisconnects() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletionStage<HandshakeResult> reached =
                    handshake.reach((InetSocketAddress) server.getLocalSocketAddress());
            try (Socket socket = server.accept()) {
                socket.setSoTimeout(HANG_MILLIS);
                assertThat(socket.getInputStream().read()).isEqualTo(-1);
            }
            assertThat(reached.toCompletableFuture().get(HANG.toSeconds(), TimeUnit.SECONDS))
                    .isEqualTo(new Accepts());
        }
    }

    @Test
    void ask_brokenChallenge_accepts() throws Exception {
        try (FakeNode node = new FakeNode(hex(OK + "00024e00"))) {
            assertThat(result(handshake, node, 6)).isEqualTo(new Accepts());
        }
    }

    @Test
    void ask_noAnswer_acceptsAtTheDeadlineAndDisconnects() throws Exception {
        try (FakeNode node = new FakeNode(hex(OK))) {
            CompletionStage<HandshakeResult> result = timed.ask(node.address(), 6);
            var _ = node.sendName();
            assertThat(result).isNotDone();

            timers.pass();

            assertThat(result).succeedsWithin(HANG).isEqualTo(new Accepts());
            assertThat(node.hungUp()).isTrue();
        }
    }

    @Test
    void ask_noAnswerWithinTheGrace_acceptsAndDisconnects() throws Exception {
        try (FakeNode node = new FakeNode(hex(OK))) {
            Duration grace = Duration.ofSeconds(10);
            CompletionStage<HandshakeResult> result = timed.ask(node.address(), 6, grace);
            var _ = node.sendName();
            timers.pass();
            assertThat(timers.next()).isEqualTo(grace);
            assertThat(result).isNotDone();

            timers.pass();

            assertThat(result).succeedsWithin(HANG).isEqualTo(new Accepts());
            assertThat(node.hungUp()).isTrue();
        }
    }

    /// Regression test: a stalled peer reported an open port as closed, and dropped the node.
    @Test
    void ask_deadlinePassesBeforeTheConnectionIsMade_accepts() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                DistributionHandshake late =
                        Handshakes.timedBy(CompletableFuture::completedFuture)) {
            assertThat(ask(late, (InetSocketAddress) silent.getLocalSocketAddress(), 6))
                    .isEqualTo(new Accepts());
        }
    }

    @Test
    void ask_closedPort_isRefusedWithTheReason() throws Exception {
        var closed = new InetSocketAddress(InetAddress.getLoopbackAddress(), TestPorts.reserve());

        assertThat(ask(handshake, closed, 6))
                .isInstanceOfSatisfying(
                        Refused.class, refused -> assertThat(refused.reason()).contains("refused"));
    }

    @Test
    void ask_unresolvedAddress_throws() {
        InetSocketAddress unresolved = InetSocketAddress.createUnresolved("h.invalid", 1);

        assertThatThrownBy(() -> handshake.ask(unresolved, 6))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("h.invalid");
    }

    @Test
    void ask_afterClose_isRejected() throws Exception {
        handshake.close();
        try (FakeNode node = new FakeNode()) {
            assertThatThrownBy(() -> handshake.ask(node.address(), 6))
                    .isInstanceOf(RejectedExecutionException.class);
        }
    }

    @Test
    void new_deadlineBelowAMillisecond_throws() {
        assertThatThrownBy(() -> new DistributionHandshake(Duration.ZERO, Optional::empty))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("PT0S");
    }

    private String askForOwnName() throws Exception {
        try (FakeNode node = new FakeNode(hex(OK + CHALLENGE))) {
            assertThat(result(handshake, node, 6)).isEqualTo(NODE);
            byte[] sendName = node.sendName();
            return new String(
                    Arrays.copyOfRange(sendName, 1 + 8 + 4 + 2, sendName.length),
                    StandardCharsets.US_ASCII);
        }
    }

    private static HandshakeResult result(
            DistributionHandshake handshake, FakeNode node, int highestVersion) throws Exception {
        return ask(handshake, node.address(), highestVersion);
    }

    private static HandshakeResult ask(
            DistributionHandshake handshake, InetSocketAddress address, int highestVersion)
            throws Exception {
        return handshake
                .ask(address, highestVersion)
                .toCompletableFuture()
                .get(HANG.toSeconds(), TimeUnit.SECONDS);
    }

    private static byte[] hex(String text) {
        return HexFormat.of().parseHex(text);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
