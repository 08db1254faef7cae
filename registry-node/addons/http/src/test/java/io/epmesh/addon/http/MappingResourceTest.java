package io.epmesh.addon.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.FakeRelayMesh;
import io.epmesh.api.config.Operator;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MappingResourceTest {
    private static final String TOKEN = "0123456789abcdef";
    private static final String ALLOWED = "X-Epmesh: 1\r\nAuthorization: Bearer " + TOKEN;

    private final FakeRelayMesh mesh = new FakeRelayMesh();

    @TempDir private Path directory;

    @Test
    void putAndDelete_reachTheMesh() throws IOException {
        assertThat(send("PUT", "a@h1", ALLOWED, "{'host':'h9','port':9}"))
                .startsWith("HTTP/1.1 200")
                .endsWith("{\"result\":\"done\"}");
        send("PUT", "%C3%A4+%2F%40h1", ALLOWED, "{'port':8,'override':true}");
        send("DELETE", "a@h1", ALLOWED, "");

        assertThat(mesh.writes)
                .containsExactly("add a@h1 h9 9", "override ä+/@h1 - 8", "remove a@h1");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    PUT    | a    | {'port':9}           | 400 | exactly one @
                    DELETE | a    | ''                   | 400 | exactly one @
                    PUT    | a@h1 | {}                   | 400 | port (expected
                    PUT    | a@h1 | {'port':9.5}         | 400 | port (expected
                    PUT    | a@h1 | {'port':4294967305}  | 400 | port (expected
                    PUT    | a@h1 | {'port':65536}       | 400 | port: 65536
                    PUT    | a@h1 | {'port':9,'host':1}  | 400 | host (expected
                    PUT    | a@h1 | {'port':9,'hots':''} | 400 | field: hots
                    POST   | a@h1 | {'port':9}           | 405 | GET or PUT or DELETE
                    """)
    void badRequest_isExplained(String method, String node, String body, int status, String text)
            throws IOException {
        assertThat(send(method, node, ALLOWED, body))
                .startsWith("HTTP/1.1 " + status)
                .contains(text);
        assertThat(mesh.writes).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "X-Epmesh: 1",
                "Authorization: Bearer " + TOKEN,
                ALLOWED + "\r\nOrigin: http://other.example"
            })
    void writeWithoutTheRights_isForbidden(String headers) throws IOException {
        assertThat(send("PUT", "a@h1", headers, "{'port':9}")).startsWith("HTTP/1.1 403");
        assertThat(send("DELETE", "a@h1", headers, "")).startsWith("HTTP/1.1 403");
        assertThat(mesh.writes).isEmpty();
    }

    private String send(String method, String node, String headers, String body)
            throws IOException {
        Path token = Files.writeString(Files.createTempFile(directory, "operator", ""), TOKEN);
        InetAddress loopback = InetAddress.getLoopbackAddress();
        String request =
                String.join(
                        "\r\n",
                        "%s /api/v1/mappings/%s HTTP/1.0".formatted(method, node),
                        "Host: localhost",
                        "Content-Length: " + body.length(),
                        headers,
                        "",
                        body.replace('\'', '"'));
        try (HttpInterface server =
                        LocalHttp.start(
                                new InetSocketAddress(loopback, 0),
                                mesh,
                                Operator.read(token),
                                new FakeMonitoring(new AtomicBoolean(true)));
                Socket socket = new Socket(loopback, server.address().getPort())) {
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
