package io.epmesh.daemon;

import static io.epmesh.base.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.session.MappingCalls;
import io.epmesh.api.session.Request;
import io.epmesh.cli.terminal.Invocation;
import io.epmesh.core.mesh.ChangeLog;
import io.epmesh.core.session.RegisteringClient;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Who changed what, in the log of a whole peer.
class ChangeLogTest {
    private final Logger logger = Logger.getLogger(ChangeLog.class.getName());
    private final List<String> lines = new CopyOnWriteArrayList<>();

    @TempDir private Path directory;

    @SuppressWarnings("NullAway.Init") // set before each test
    private RunningPeer peer;

    @BeforeEach
    void start() throws Exception {
        logger.setLevel(Level.INFO);
        logger.setFilter(line -> {
            lines.add(new SimpleFormatter().formatMessage(line));
            return false;
        });
        peer = RunningPeer.start(directory.resolve("data"), Map.of());
    }

    @AfterEach
    void stop() {
        peer.close();
        logger.setFilter(null);
        logger.setLevel(null);
    }

    @Test
    void command_isLoggedOnlyIfItChangesSomething() {
        Invocation.at(peer.epmdPort(), "add-node", "logged@here", "127.0.0.1:1", "--override")
                .exits(0);
        Invocation.at(peer.epmdPort(), "remove-node", "logged@here").exits(0);
        Invocation.at(peer.epmdPort(), "remove-node", "logged@here").exits(0);
        Invocation.at(peer.epmdPort(), "forget", "logged").exits(1);

        assertThat(lines)
                .containsExactly(
                        "a command at 127.0.0.1 added a mapping of logged@here to 127.0.0.1:1 with override",
                        "a command at 127.0.0.1 removed the mapping of logged@here");
    }

    @Test
    void httpAndNodes_areNamed() throws Exception {
        URI uri =
                URI.create("http://127.0.0.1:%d/api/v1/mappings/a@here".formatted(peer.httpPort()));
        try (HttpClient http = HttpClient.newHttpClient();
                RegisteringClient node = new RegisteringClient(peer.epmdPort(), "admin@here")) {
            HttpRequest put =
                    HttpRequest.newBuilder(uri)
                            .headers("X-Epmesh", "1", "Content-Type", "application/json")
                            .PUT(HttpRequest.BodyPublishers.ofString("{\"port\":7}"))
                            .build();
            assertThat(http.send(put, HttpResponse.BodyHandlers.discarding()).statusCode())
                    .isEqualTo(200);
            assertThat(node.ask(Request.of(MappingCalls.REMOVE, "a@here"))).isEqualTo(true);
        }
        assertThat(lines)
                .containsExactly(
                        "an HTTP client at 127.0.0.1 added a mapping of a@here to here:7",
                        "the node admin@here at 127.0.0.1 removed the mapping of a@here");
    }

    @Test
    void largeImport_logsItsFirstChangesAndASummary() throws Exception {
        List<String> rows =
                IntStream.rangeClosed(1, 250).mapToObj(i -> "n" + i + "@here " + i).toList();
        Path file = Files.write(directory.resolve("list"), rows);
        Invocation.at(peer.epmdPort(), "mappings", "import", file.toString()).exits(0);

        await("the session has ended").until(() -> lines.size() > 100);
        assertThat(lines)
                .hasSize(101)
                .last()
                .asString()
                .contains("added 250 and removed 0 mappings");
    }
}
