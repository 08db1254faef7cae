package io.epmesh.epmd.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.epmd.EpmdServer;
import io.epmesh.epmd.RecordingDirectory;
import io.epmesh.epmd.Servers;
import io.epmesh.epmd.Wire;
import io.epmesh.epmd.admission.EpmdStatistics;
import io.epmesh.epmd.sockets.Transport;
import io.netty.channel.ChannelFuture;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests connections whose first bytes arrive before they are accepted: the event loop is blocked
/// while they are sent.
@Timeout(120)
class FastLookupTest {
    private static final int ECHO = 0xe0;
    private static final String ALIVE_X = "000e 78 9999 4d 00 0006 0005 0001 78 0000";
    private static final String FOUND_X = "770099994d00000600050001780000";

    private final RecordingDirectory directory = new RecordingDirectory();
    private final EpmdServer server = start();
    private final List<Wire> wires = new ArrayList<>();

    private EpmdServer start() {
        Extension echo =
                (channel, body, _) -> {
                    ChannelFuture _ = channel.writeAndFlush(body.retain());
                };
        return Servers.start(Servers.ANY_PORT, directory, Map.of(ECHO, echo), Transport.best());
    }

    @AfterEach
    void close() throws IOException {
        for (Wire each : wires) {
            each.close();
        }
        server.close();
    }

    private CountDownLatch blockEventLoop() {
        CountDownLatch sent = new CountDownLatch(1);
        server.executor()
                .execute(() -> {
                    try {
                        sent.await();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                });
        return sent;
    }

    private Wire early(String... hex) throws IOException {
        CountDownLatch sent = blockEventLoop();
        try {
            Wire wire = Wire.to(server);
            wires.add(wire);
            for (String part : hex) {
                wire.send(part);
            }
            return wire;
        } finally {
            sent.countDown();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0002 7a78, " + FOUND_X,
        "0003 7a7800, " + FOUND_X,
        "0002 7a79, 7701",
        "0002 7a78 ff, ''",
        "0001 7a, ''",
        "0002 7aff, ''",
        "0000, ''",
    })
    void lookup_completeBeforeAccept_getsTheNormalReply(String request, String expected)
            throws Exception {
        assertThat(early(ALIVE_X).read(2)).isEqualTo("7600");
        assertThat(early(request).readAll()).isEqualTo(expected);
    }

    @Test
    void lookup_beforeAccept_isCountedBeforeItsReply() throws Exception {
        for (int count = 1; count <= 500; count++) {
            assertThat(early("0002 7a78").readAll()).isEqualTo("7701");
            EpmdStatistics statistics = server.statistics();
            assertThat(statistics.connections()).isEqualTo(count);
            assertThat(statistics.replies()).isEqualTo(count);
        }
    }

    @Test
    void lookup_partlyBeforeAccept_isAnsweredWhenWhole() throws Exception {
        Wire wire = early("00");
        Wire.awaitAccepted(server, 1);
        assertThat(wire.send("02 7a78").readAll()).isEqualTo("7701");
    }

    @Test
    void lookup_notBegunAtAccept_isAnsweredWhenItComes() throws Exception {
        Wire wire = early();
        Wire.awaitAccepted(server, 1);
        assertThat(wire.send("0002 7a78").readAll()).isEqualTo("7701");
    }

    @Test
    void registration_beforeAccept_lastsUntilItsConnectionEnds() throws Exception {
        Wire node = early(ALIVE_X);
        assertThat(node.read(2)).isEqualTo("7600");
        assertThat(directory.next()).isEqualTo("registered x /127.0.0.1");
        node.hangUp();
        assertThat(directory.next()).isEqualTo("unregistered x");
    }

    @Test
    void names_beforeAccept_areListed() throws Exception {
        assertThat(early("0001 6e").readAll()).isEqualTo("%08x".formatted(server.port()));
    }

    @Test
    void extension_beforeAccept_getsTheConnection() throws Exception {
        assertThat(early("0002 e055").read(2)).isEqualTo("e055");
    }

    /// Makes the server's `shutdown` fail. With a long reply and a tiny receive window, data is
    /// sent despite TCP_CORK, so the closed client's reset arrives before the server calls
    /// `shutdown`.
    @Test
    void clientThatGaveUp_beforeAccept_isNotLogged() throws Exception {
        Wire node = early("03f6 78 9999 4d 00 0006 0005 0001 78 03e8" + "00".repeat(1_000));
        assertThat(node.read(2)).isEqualTo("7600");
        List<String> logged = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger(FastLookupHandler.class.getName());
        logger.setFilter(entry -> logged.add(entry.getMessage()));
        try {
            askAndGiveUp("00027a78");
            assertThat(early("0002 7a79").readAll()).isEqualTo("7701");
            assertThat(logged).isEmpty();
        } finally {
            logger.setFilter(null);
        }
    }

    private void askAndGiveUp(String hex) throws IOException {
        CountDownLatch closed = blockEventLoop();
        try (Socket client = new Socket()) {
            client.setReceiveBufferSize(1);
            client.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()));
            client.getOutputStream().write(HexFormat.of().parseHex(hex));
        } finally {
            closed.countDown();
        }
    }

    @Test
    void clientThatResets_beforeAccept_doesNotAffectLaterLookups() throws Exception {
        early("0002 7a78").reset();
        assertThat(early("0002 7a78").readAll()).isEqualTo("7701");
    }
}
