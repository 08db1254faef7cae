package io.epmesh.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Reads single mappings of a whole peer, and writes them under conditions.
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConditionalMappingTest {
    private static final String[] ABSENT = {"If-None-Match", "*"};
    private static final String[] PRESENT = {"If-Match", "*"};

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @SuppressWarnings("NullAway.Init") // set before all tests
    private RunningPeer peer;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        peer = RunningPeer.start(directory, Map.of());
    }

    @AfterAll
    void stop() {
        client.close();
        peer.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"read@h1", "read@localhost"})
    void get_singleMapping_matchesItsListEntry(String node) throws Exception {
        assertThat(send("GET", node, 0).join().statusCode()).isEqualTo(404);
        assertThat(put(node, 9)).isEqualTo(200);
        assertThat(get(node)).startsWith("{\"node\":\"" + node).contains("\"port\":9,");
        assertThat(peer.get("/api/v1/mappings")).contains(get(node));
    }

    @ParameterizedTest
    @ValueSource(strings = {"once@h1", "once@localhost"})
    void ifNoneMatch_addsButNeverReplaces(String node) throws Exception {
        assertThat(put(node, 1, ABSENT)).isEqualTo(200);
        assertThat(put(node, 2, ABSENT)).isEqualTo(412);
        assertThat(send("DELETE", node, 0, ABSENT).join().statusCode()).isEqualTo(412);
        assertThat(get(node)).contains("\"port\":1,");
    }

    @Test
    void ifNoneMatch_manyAtOnce_oneWins() throws Exception {
        List<CompletableFuture<HttpResponse<String>>> sent =
                IntStream.range(0, 20)
                        .mapToObj(i -> send("PUT", "race@h1", i + 1, ABSENT))
                        .toList();
        List<Integer> codes = sent.stream().map(it -> it.join().statusCode()).toList();
        assertThat(codes).containsOnly(200, 412).containsOnlyOnce(200);
        assertThat(get("race@h1")).contains("\"port\":%d,".formatted(codes.indexOf(200) + 1));
    }

    @Test
    void ifMatch_replacesButNeverAdds() throws Exception {
        assertThat(put("there@h1", 1, PRESENT)).isEqualTo(412);
        assertThat(put("there@h1", 2)).isEqualTo(200);
        assertThat(put("there@h1", 3, PRESENT)).isEqualTo(200);
        assertThat(get("there@h1")).contains("\"port\":3,");
        assertThat(send("DELETE", "there@h1", 0, PRESENT).join().statusCode()).isEqualTo(200);
        assertThat(send("DELETE", "there@h1", 0, PRESENT).join().statusCode()).isEqualTo(412);
    }

    @Test
    void conditionWithATag_isExplained() {
        HttpResponse<String> answer = send("PUT", "tag@h1", 1, "If-None-Match", "\"*\"").join();
        assertThat(answer.statusCode()).isEqualTo(400);
        assertThat(answer.body()).contains("If-None-Match", "(expected: *");
    }

    private String get(String node) throws Exception {
        return peer.get("/api/v1/mappings/" + node);
    }

    private int put(String node, int port, String... header) {
        return send("PUT", node, port, header).join().statusCode();
    }

    private CompletableFuture<HttpResponse<String>> send(
            String method, String node, int port, String... header) {
        String uri = "http://127.0.0.1:%d/api/v1/mappings/%s".formatted(peer.httpPort(), node);
        String body = port == 0 ? "" : "{\"host\":\"127.0.0.1\",\"port\":%d}".formatted(port);
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(uri))
                        .method(method, BodyPublishers.ofString(body))
                        .headers("X-Epmesh", "1", "Authorization", "Bearer " + peer.token());
        if (header.length > 0) {
            request.headers(header);
        }
        return client.sendAsync(request.build(), BodyHandlers.ofString());
    }
}
