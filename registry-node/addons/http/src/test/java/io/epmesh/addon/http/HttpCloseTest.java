package io.epmesh.addon.http;

import static io.epmesh.base.Waits.HANG_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.FakeRelayMesh;
import io.epmesh.api.Tokens;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/// Tests that no connection outlives the server.
class HttpCloseTest {
    private static final byte[] REQUEST =
            "GET /livez HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    /// Repeats many times to hit a race: an event loop that is shut down at the wrong moment leaves
    /// its channels open.
    @Test
    void close_justAfterAnAnswer_endsTheConnection() throws IOException {
        InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
        for (int i = 0; i < 500; i++) {
            HttpInterface http =
                    LocalHttp.start(
                            new InetSocketAddress(loopback, 0),
                            new FakeRelayMesh(),
                            Tokens.OPERATOR,
                            new FakeMonitoring(new AtomicBoolean(true)));
            try (Socket client = new Socket(loopback, http.address().getPort())) {
                client.setSoTimeout(HANG_MILLIS);
                client.getOutputStream().write(REQUEST);
                InputStream answer = client.getInputStream();
                assertThat(answer.read()).isEqualTo('H');
                http.close();
                assertThat(answer.readAllBytes()).isNotEmpty();
            }
        }
    }
}
