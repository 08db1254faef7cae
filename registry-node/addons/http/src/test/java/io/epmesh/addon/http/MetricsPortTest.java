package io.epmesh.addon.http;

import static io.epmesh.base.Waits.HANG_MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.addon.relay.FakeRelayMesh;
import io.epmesh.api.Samples;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MetricsPortTest {
    private final FakeRelayMesh mesh = new FakeRelayMesh();
    private final HttpInterface server = start(0);

    MetricsPortTest() throws IOException {}

    private HttpInterface start(int port) throws IOException {
        return new HttpInterface(
                new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port),
                mesh,
                mesh,
                new AccessPolicy.Monitoring(),
                new FakeMonitoring(new AtomicBoolean(true)));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource({
        "GET /metrics, 200",
        "GET /livez, 200",
        "HEAD /readyz, 200",
        "POST /metrics, 405",
        "GET /, 404",
        "GET /api/v1/names, 404",
        "GET /api/v1/events, 404",
        "GET /metrics/../api/v1/names, 404",
        "POST /api/v1/cables/fix, 404",
        "DELETE /api/v1/mappings/a@h1, 404"
    })
    void request_isServedOnlyForMonitoring(String request, int status) throws IOException {
        assertThat(ask(request, "127.0.0.1")).startsWith("HTTP/1.1 " + status);
    }

    @Test
    void readyzWithMesh_is503UntilThePeerHasJoined_andNamesNoHost() throws IOException {
        assertThat(ask("GET /readyz?mesh", "127.0.0.1")).startsWith("HTTP/1.1 200");
        mesh.readiness = _ -> Samples.NOT_JOINED;
        assertThat(ask("GET /readyz?mesh", "127.0.0.1"))
                .startsWith("HTTP/1.1 503")
                .endsWith("{\"ready\":false}");
        assertThat(ask("GET /readyz", "127.0.0.1")).startsWith("HTTP/1.1 200");
        assertThat(ask("GET /readyz?mesh=1", "127.0.0.1")).startsWith("HTTP/1.1 400");
    }

    @Test
    void readyzWithMesh_is503WhileTheHostIsNew() throws IOException {
        mesh.readiness = _ -> Samples.onNewHost(Samples.readiness(true, false));
        assertThat(ask("GET /readyz?mesh", "127.0.0.1")).startsWith("HTTP/1.1 503");
        assertThat(ask("GET /readyz", "127.0.0.1")).startsWith("HTTP/1.1 200");
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
    void addressOverItsShare_isDisconnected_andOthersAreServed() throws IOException {
        List<Socket> idle = new ArrayList<>();
        try {
            while (idle.size() < HttpInterface.MAX_CONNECTIONS) {
                idle.add(connect("127.0.0.2"));
            }
            assertThat(ask("GET /livez", "127.0.0.1")).startsWith("HTTP/1.1 200");
            assertThat(idle.getLast().getInputStream().read()).isEqualTo(-1);
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    @Test
    void takenPort_namesTheKey() {
        assertThatThrownBy(() -> start(server.address().getPort()))
                .hasMessageStartingWith("metrics: cannot listen")
                .hasMessageEndingWith("or metrics = off)");
    }

    private Socket connect(String from) throws IOException {
        Socket socket =
                new Socket(
                        server.address().getAddress(),
                        server.address().getPort(),
                        InetAddress.ofLiteral(from),
                        0);
        socket.setSoTimeout(HANG_MILLIS);
        return socket;
    }

    private String ask(String request, String from) throws IOException {
        String rest = " HTTP/1.1\r\nHost: h1.example\r\nX-Epmesh: 1\r\nConnection: close\r\n\r\n";
        try (Socket socket = connect(from)) {
            socket.getOutputStream().write((request + rest).getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
