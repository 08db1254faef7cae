package io.epmesh.epmd;

import static io.epmesh.base.Waits.HANG;
import static io.epmesh.base.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.epmd.admission.EpmdLimits;
import io.epmesh.epmd.nodes.ManualClock;
import io.epmesh.epmd.registry.EpmdThread;
import io.epmesh.epmd.registry.NodeHost;
import io.epmesh.epmd.sockets.ServiceManager;
import io.epmesh.epmd.sockets.Transport;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests the server's limits of time over real sockets, by a clock that the test advances.
@Timeout(120)
class TimeoutsTest {
    private static final String TRANSPORTS = "io.epmesh.epmd.EpmdServerTest#transports";

    /// Short, because the server checks for timeouts every quarter of this duration, in real time.
    private static final Duration PACKET_TIMEOUT = Duration.ofMillis(40);

    private static final EpmdLimits LIMITS = EpmdLimits.DEFAULTS.withPacketTimeout(PACKET_TIMEOUT);

    private final ManualClock clock = new ManualClock(1);

    private EpmdServer start(EpmdLimits limits, Transport transport, Duration lastAnswers) {
        return Servers.started(
                EpmdServer.start(
                        Servers.ANY_PORT.withLimits(limits).value(),
                        new RecordingDirectory(),
                        Map.of(0xe0, EpmdServerTest::echo),
                        EpmdThread.of(transport, limits, 0, NodeHost.PLAIN),
                        ServiceManager.NONE,
                        new ServerTiming(clock, lastAnswers, HANG)));
    }

    @ParameterizedTest
    @MethodSource(TRANSPORTS)
    void silence_longerThanThePacketTimeout_isClosed(Transport transport) throws Exception {
        try (EpmdServer server = start(LIMITS, transport, Duration.ZERO);
                Wire node = Wire.to(server)) {
            node.send("000e 78 9999 4d 00 0006 0005 0001 78 0000").read(6);
            try (Wire silent = Wire.to(server).send("00")) {
                new ComparedServer("epmesh", server.port()).settle();

                letTimeOut(silent);
            }

            assertThat(server.statistics().timeouts()).isEqualTo(1);
            assertThat(server.registrations().get()).hasSize(1);
        }
    }

    @ParameterizedTest
    @MethodSource(TRANSPORTS)
    void extension_opcodeOfItsOwn_getsTheConnection(Transport transport) throws Exception {
        try (EpmdServer server =
                        start(
                                Settings.unidentified(1, 1).withPacketTimeout(PACKET_TIMEOUT),
                                transport,
                                Duration.ZERO);
                Wire wire = Wire.to(server)) {
            assertThat(wire.send("0002 e001 aabbcc").read(5)).isEqualTo("e001aabbcc");

            // The handed-over connection no longer counts as pending. It leaves room for another
            // connection, and does not time out.
            try (Wire other = Wire.to(server)) {
                Wire.awaitAccepted(server, 2);
                letTimeOut(other);
            }
            assertThat(server.statistics().timeouts()).isEqualTo(1);
            assertThat(wire.send("0102").read(2)).isEqualTo("0102");
            assertThat(server.statistics().handedOver()).isEqualTo(1);
        }
    }

    private void letTimeOut(Wire silent) throws IOException {
        clock.advance(PACKET_TIMEOUT.plusNanos(1));
        assertThat(silent.readAll()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource(TRANSPORTS)
    void close_duringPartialRequest_answersItFirst(Transport transport) throws Exception {
        try (EpmdServer server = start(LIMITS, transport, HANG);
                Wire client = Wire.to(server).send("00")) {
            Wire.awaitAccepted(server, 1);
            Thread closing = Thread.startVirtualThread(server::close);
            await().until(() -> closing.getState() == Thread.State.TIMED_WAITING);

            assertThat(client.send("02 7a 78").readUntilEnd(64)).isEqualTo("7701");
            assertThat(closing.join(HANG)).isTrue();
        }
    }

    @Test
    void close_silentClient_isDisconnectedAfterTimeout() throws Exception {
        EpmdServer server = start(LIMITS, Transport.best(), ServerTiming.REAL.lastAnswers());
        try (Wire silent = Wire.to(server).send("00")) {
            Wire.awaitAccepted(server, 1);
            server.close();

            assertThat(silent.readUntilEnd(1)).isEmpty();
        }
    }
}
