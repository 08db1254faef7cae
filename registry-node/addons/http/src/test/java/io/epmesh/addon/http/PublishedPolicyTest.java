package io.epmesh.addon.http;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.Tokens;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PublishedPolicyTest {
    private static final InetAddress READER = InetAddress.ofLiteral("192.0.2.1");
    private static final InetAddress UNAUTHORIZED = InetAddress.ofLiteral("192.0.2.2");

    private final AccessPolicy policy =
            new AccessPolicy.Published(
                    AccessPolicy.Local.of(InetAddress.ofLiteral("0.0.0.0"), Tokens.OPERATOR),
                    () -> List.of("h1.example"),
                    READER::equals);

    @ParameterizedTest
    @CsvSource({
        "192.0.2.1, GET, localhost:8080, true",
        "192.0.2.1, HEAD, 192.0.2.9:4371, true",
        "192.0.2.1, GET, '[2001:db8::1]:4371', true",
        "192.0.2.1, GET, H1.example, true",
        "192.0.2.1, GET, rebound.example, false",
        "192.0.2.1, POST, localhost, false",
        "192.0.2.1, PUT, 127.0.0.1, false",
        "192.0.2.1, DELETE, h1.example, false",
        "192.0.2.2, GET, localhost, false",
        "127.0.0.1, POST, localhost, true",
        "127.0.0.1, GET, h1.example, true",
        "127.0.0.1, POST, 0.0.0.0, false",
        "127.0.0.1, GET, rebound.example, false"
    })
    void request_isServedByItsSourceMethodAndHost(
            String client, String method, String host, boolean isServed) {
        HttpRequest request =
                new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.valueOf(method), "/");
        request.headers()
                .set("Host", host)
                .set("X-Epmesh", "1")
                .set("Authorization", "Bearer " + Tokens.OPERATOR.token());
        assertThat(policy.rejection(InetAddress.ofLiteral(client), request).isEmpty())
                .isEqualTo(isServed);
    }

    @ParameterizedTest
    @CsvSource({"/livez, true", "/readyz?mesh, true", "/metrics, true", "/api/v1/status, false"})
    void request_ofAnyHost_getsWhatTheMetricsPortServes(String uri, boolean isServed) {
        HttpRequest request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, uri);
        request.headers().set("Host", "any.example");

        assertThat(policy.rejection(UNAUTHORIZED, request).isEmpty()).isEqualTo(isServed);
    }

    @Test
    void request_withoutTheToken_mayOnlyRead() {
        InetAddress client = InetAddress.getLoopbackAddress();
        HttpRequest request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
        request.headers().set("Host", "localhost").set("X-Epmesh", "1");

        assertThat(policy.rejection(client, request)).isEmpty();
        assertThat(policy.rejection(client, request.setMethod(HttpMethod.DELETE))).isPresent();
    }

    @Test
    void connectionLimit_reservesRoomForReadersAndLocalClients() {
        int limit = AccessPolicy.Published.MAX_REMOTE_CONNECTIONS;
        assertThat(policy.hasRoomFor(UNAUTHORIZED, nCopies(limit / 2, UNAUTHORIZED).stream()))
                .isFalse();
        assertThat(policy.hasRoomFor(READER, nCopies(limit / 2, UNAUTHORIZED).stream())).isTrue();
        assertThat(policy.hasRoomFor(READER, nCopies(limit, READER).stream())).isFalse();
        assertThat(
                        policy.hasRoomFor(
                                InetAddress.getLoopbackAddress(), nCopies(limit, READER).stream()))
                .isTrue();
    }
}
