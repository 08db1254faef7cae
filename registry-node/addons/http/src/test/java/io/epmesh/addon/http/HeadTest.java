package io.epmesh.addon.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.FakeRelayMesh;
import io.epmesh.api.Tokens;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests HEAD, which monitors and load balancers use.
class HeadTest {
    private static final InetSocketAddress ANY_PORT =
            new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0);

    @ParameterizedTest
    @ValueSource(strings = {"/", "/livez", "/readyz", "/metrics", "/api/v1/names", "/nothing"})
    void head_isGetWithoutABody(String path) throws Exception {
        try (HttpInterface http =
                        LocalHttp.start(
                                ANY_PORT,
                                new FakeRelayMesh(),
                                Tokens.OPERATOR,
                                new FakeMonitoring(new AtomicBoolean(true)));
                HttpClient client = HttpClient.newHttpClient()) {
            URI uri = URI.create("http://127.0.0.1:" + http.address().getPort() + path);
            HttpResponse<String> got = send(client, HttpRequest.newBuilder(uri).GET());
            for (int i = 0; i < 2; i++) { // over one connection
                HttpResponse<String> head = send(client, HttpRequest.newBuilder(uri).HEAD());
                assertThat(head.statusCode()).isEqualTo(got.statusCode());
                assertThat(head.headers().map()).containsOnlyKeys(got.headers().map().keySet());
                assertThat(withoutDate(head)).isEqualTo(withoutDate(got));
                assertThat(head.body()).isEmpty();
            }
        }
    }

    private static HttpHeaders withoutDate(HttpResponse<String> response) {
        return HttpHeaders.of(
                response.headers().map(), (name, _) -> !name.equalsIgnoreCase("date"));
    }

    private static HttpResponse<String> send(HttpClient client, HttpRequest.Builder request)
            throws Exception {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
