package io.epmesh.epmd.client;

import static io.epmesh.base.Waits.HANG;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.epmd.EpmdServer;
import io.epmesh.epmd.RecordingDirectory;
import io.epmesh.epmd.Servers;
import io.epmesh.epmd.protocol.EpmdRequest;
import io.epmesh.epmd.protocol.NamedPort;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.netty.buffer.ByteBuf;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class EpmdClientTest {
    private static final NodeName X = new NodeName("x");
    private static final PortInfo INFO = PortInfo.ofErlangNode(9);

    private final RecordingDirectory directory = new RecordingDirectory();
    private final EpmdServer server = Servers.start(Servers.ANY_PORT.relaxed(), directory);
    private final EpmdClient client = client(server.port(), HANG);

    private static EpmdClient client(int port, Duration timeout) {
        return new EpmdClient(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port), timeout);
    }

    @AfterEach
    void close() {
        server.close();
    }

    private AliveConnection register() {
        return switch (client.alive(X, INFO)) {
            case EpmdResult.Registered(AliveConnection connection) -> connection;
            case EpmdResult.OfAlive other -> throw new AssertionError(other);
        };
    }

    @Test
    void alive_untilClosed_isRegistered() throws Exception {
        try (AliveConnection connection = register()) {
            assertThat(connection.creation()).isGreaterThan(4);
            assertThat(client.lookup(X)).isEqualTo(new EpmdResult.Found(X, INFO));
            assertThat(client.names())
                    .isEqualTo(new EpmdResult.Listed(server.port(), List.of(new NamedPort(X, 9))));
            assertThat(client.alive(X, INFO)).isEqualTo(new EpmdResult.Refused());
            ByteBuf dump = client.ask(new EpmdRequest.Dump());
            assertThat(dump.readInt()).isEqualTo(server.port());
            assertThat(dump.toString(StandardCharsets.UTF_8).replace("\0", ""))
                    .isEqualTo("active name     <x> at port 9, fd = 1\n");
        }
        assertThat(directory.next()).startsWith("registered");
        assertThat(directory.next()).startsWith("unregistered");
        assertThat(client.lookup(X)).isEqualTo(new EpmdResult.NotFound());
    }

    @Test
    void stop_knownAndUnknownName_repliesStoppedOrNoExist() throws Exception {
        assertThat(client.ask(new EpmdRequest.Stop(X)).toString(StandardCharsets.US_ASCII))
                .isIn("NOEXIST", "NOEXISTSTOPPED");
        try (AliveConnection _ = register()) {
            assertThat(client.ask(new EpmdRequest.Stop(X)).toString(StandardCharsets.US_ASCII))
                    .isEqualTo("STOPPED");
        }
    }

    @Test
    void kill_relaxed_isGranted() throws Exception {
        assertThat(client.kill()).isEqualTo(new EpmdResult.Killed());
        assertThat(directory.next()).isEqualTo("stop requested");
    }

    @Test
    void anyRequest_noServer_isUnavailable() {
        server.close();
        assertThat(client.names()).isInstanceOf(EpmdResult.Unavailable.class);
        assertThat(client.lookup(X)).isInstanceOf(EpmdResult.Unavailable.class);
        assertThat(client.alive(X, INFO)).isInstanceOf(EpmdResult.Unavailable.class);
        assertThat(client.kill()).isInstanceOf(EpmdResult.Unavailable.class);
    }

    @Test
    void anyRequest_silentServer_timesOutAsUnavailable() throws Exception {
        try (ServerSocket mute = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            EpmdClient hasty = client(mute.getLocalPort(), Duration.ofMillis(50));
            assertThat(hasty.names()).isInstanceOf(EpmdResult.Unavailable.class);
            assertThat(hasty.alive(X, INFO)).isInstanceOf(EpmdResult.Unavailable.class);
        }
    }
}
