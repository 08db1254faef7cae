package io.epmesh.chaos.scenarios.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.RawCable;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// With `http` beyond loopback, admitted hosts read, and only loopback writes.
final class PublishedHttpTest {
    private static final String READ = "GET /api/v1/peers";
    private static final String WRITE = "DELETE /api/v1/mappings/a@h9";

    @Test
    void http_onAllAddresses_givesEachSourceItsRights(@TempDir Path files) throws Exception {
        try (Hosts hosts = Hosts.start(3)) {
            Host server = hosts.host(1);
            Host reader = hosts.host(2);
            Path key = files.resolve("mesh.pem");
            server.epmesh("keys", "new", key.toString()).orFail();
            Peer.withKey(
                            server,
                            key,
                            List.of(server),
                            "http = 0.0.0.0:4371",
                            "mesh-read-allow = " + reader.address())
                    .awaitHttp();

            assertThat(ask(reader, server.address(), READ)).contains("200 OK", "Access: read");
            assertThat(ask(reader, server.address(), WRITE)).contains("403", "read-only");
            assertThat(ask(hosts.host(3), server.address(), READ))
                    .contains("403", "mesh-read-allow");
            assertThat(ask(server, "127.0.0.1", WRITE)).contains("403", "data/operator");
            assertThat(
                            ask(
                                    server,
                                    "127.0.0.1",
                                    WRITE,
                                    "Authorization: Bearer " + server.token() + "\r\n"))
                    .contains("Access: write")
                    .doesNotContain("403");
        }
    }

    private static String ask(Host from, String address, String request, String... headers) {
        String text =
                request
                        + " HTTP/1.0\r\nHost: localhost\r\nX-Epmesh: 1\r\n"
                        + String.join("", headers)
                        + "\r\n";
        return from.call(() -> {
            try (Socket socket = RawCable.dial(address, 4371)) {
                socket.getOutputStream().write(text.getBytes(UTF_8));
                return new String(socket.getInputStream().readAllBytes(), UTF_8);
            }
        });
    }
}
