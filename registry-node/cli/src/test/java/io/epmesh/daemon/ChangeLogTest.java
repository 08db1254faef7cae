package io.epmesh.daemon;

import static io.epmesh.base.Polling.await;
import static io.epmesh.daemon.SessionWrites.addMapping;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.session.MappingBatch;
import io.epmesh.api.session.MappingCalls;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.Request;
import io.epmesh.cli.terminal.Invocation;
import io.epmesh.core.mesh.ChangeLog;
import io.epmesh.core.session.RegisteringClient;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingRequest;
import io.epmesh.names.MappingValue;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
                            .header("Authorization", "Bearer " + peer.token())
                            .PUT(HttpRequest.BodyPublishers.ofString("{\"port\":7}"))
                            .build();
            assertThat(http.send(put, HttpResponse.BodyHandlers.discarding()).statusCode())
                    .isEqualTo(200);
            node.authorize(peer.token());
            assertThat(node.ask(Request.of(MappingCalls.REMOVE, "a@here"))).isEqualTo(true);
        }
        assertThat(lines)
                .containsExactly(
                        "an HTTP client at 127.0.0.1 added a mapping of a@here to here:7",
                        "the node admin@here at 127.0.0.1 removed the mapping of a@here");
    }

    @Test
    void import_logsOnlyRealChanges_andItsRemovalsFirst() throws Exception {
        try (MeshClient client = peer.session()) {
            addMapping(client, "same@here", Optional.of("192.0.2.1"), 1);
            addMapping(client, "moved@here", Optional.of("192.0.2.1"), 1);
            addMapping(client, "old@here", Optional.of("192.0.2.1"), 1);
            lines.clear();
            addMapping(client, "same@here", Optional.of("192.0.2.1"), 1);
            write(client, List.of(put("same@here", 1), put("moved@here", 2)));
            write(client, IntStream.range(0, 150).mapToObj(i -> put("n" + i + "@x", 1)).toList());
            write(client, List.of(removal("old@here"), removal("never@here")));
        }

        await("the session has ended").until(() -> lines.toString().contains("in total"));
        assertThat(lines)
                .startsWith(
                        "a command at 127.0.0.1 removed the mapping of old@here",
                        "a command at 127.0.0.1 added a mapping of moved@here to 192.0.2.1:2")
                .noneMatch(it -> it.contains("same@") || it.contains("never@"));
        assertThat(lines.getLast()).contains("added 154 and removed 1 mappings");
    }

    private static void write(MeshClient client, List<MappingBatch.Change> changes) {
        assertThat(client.write(MappingCalls.BATCH, new MappingBatch(changes)))
                .isInstanceOf(WriteOutcome.Done.class);
    }

    private static MappingBatch.Change put(String node, int port) {
        Optional<String> host = Optional.of("192.0.2.1");
        return MappingBatch.Change.of(
                new MappingRequest(
                        FullName.parse(node), new MappingValue(host, port, false, false), host));
    }

    private static MappingBatch.Change removal(String node) {
        return MappingBatch.Change.removal(FullName.parse(node));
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
