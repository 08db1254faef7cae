package io.epmesh.cli.mappings;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.cli.Epmesh;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Timings;
import io.epmesh.daemon.RunningPeer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Imports files into real peers.
class MappingsImportCommandTest {
    private static final String NONE = "{\"mappings\":[]}";

    @TempDir private Path directory;

    @SuppressWarnings("NullAway.Init") // set before each test
    private RunningPeer peer;

    @BeforeEach
    void start() throws Exception {
        peer = RunningPeer.start(directory.resolve("first"), Map.of());
    }

    @AfterEach
    void stop() {
        peer.close();
    }

    @Tag("integration")
    @Test
    void tenThousand_exportedAndImportedIntoAnotherMesh_areEqual() throws Exception {
        List<String> forms = List.of("%d", "127.0.0.7:%d --override", "[::1]:%d", "localhost:%d");
        String lines =
                IntStream.rangeClosed(1, 10_000)
                        .mapToObj(i -> "n" + i + "@here " + forms.get(i % 4).formatted(i))
                        .collect(Collectors.joining("\n"));
        assertThat(imported(peer, lines, 0)).startsWith("10000 added, 0 replaced");
        String export = run(peer, 0, "mappings", "--format", "json");

        // No host of that mesh is called "here".
        try (RunningPeer other =
                RunningPeer.start(
                        directory.resolve("second"), Map.of(ConfigurationKey.HOST_NAME, "there"))) {
            assertThat(imported(other, export, 0)).startsWith("10000 added, 0 replaced");
            String copy = other.get("/api/v1/mappings");
            String origin = "\"(writer|when)\":\"[^\"]*\"";
            assertThat(copy.replaceAll(origin, ""))
                    .isEqualTo(export.strip().replaceAll(origin, ""));

            assertThat(imported(other, export, 0))
                    .startsWith("0 added, 0 replaced, 10000 unchanged");
            assertThat(other.get("/api/v1/mappings")).isEqualTo(copy);
        }
    }

    @Test
    void member_isKeptByBackups_andAssumedForThoseOfOlderReleases() throws Exception {
        imported(peer, "a@here 1 --member\nb@here 2", 0);
        String export = run(peer, 0, "mappings", "--format", "json");
        assertThat(export).containsSubsequence("\"member\":true", "b@here", "\"member\":false");
        assertThat(imported(peer, export, 0)).startsWith("0 added, 0 replaced, 2 unchanged");

        String older = export.replaceAll("\"member\":\\w+,", "");
        assertThat(imported(peer, older, 0)).startsWith("0 added, 1 replaced, 1 unchanged");
        assertThat(peer.get("/api/v1/mappings")).doesNotContain("\"member\":false");
    }

    @Test
    void fileInUtf16_isRefusedWithWhatToDo() throws Exception {
        Path file = Files.writeString(directory.resolve("saved"), "a@here 1", UTF_16);
        assertThat(run(peer, 2, "mappings", "import", file.toString()))
                .contains("saved: not UTF-8 text; save the file as UTF-8");
    }

    @Test
    void fileWithBomCrlfAndQuotes_isRead() throws Exception {
        String text = "\ufeff# ours\r\n\r\n ä@here\t1 # one\r\n\"b@here\";2\r\n'c@here',\u00a03";
        Path file = Files.writeString(directory.resolve("saved"), text);
        run(peer, 0, "mappings", "import", file.toString());

        assertThat(imported(peer, "ä@here 1\nb@here 2\nc@here 3\nc@here 3", 0, "--format=json"))
                .startsWith("{\"added\":0,\"replaced\":0,\"unchanged\":3,\"skipped\":0}");
    }

    @Test
    void dryRun_listsTheChanges_andMakesNone() throws Exception {
        imported(peer, "a@here 1\nb@here 2", 0);
        String before = peer.get("/api/v1/mappings");

        assertThat(
                        imported(peer, "a@here 1\nb@here 2 --override\nc@here 3", 0, "--dry-run")
                                .lines())
                .containsExactly(
                        "would add c@here at 127.0.0.1:3",
                        "would replace b@here at 127.0.0.1:2",
                        "1 added, 1 replaced, 1 unchanged, 0 skipped (dry run)");
        assertThat(peer.get("/api/v1/mappings")).isEqualTo(before);
    }

    @Test
    void errors_areReportedByLine_andNothingIsWritten() throws Exception {
        assertThat(imported(peer, "a@here 1\nb 2\n\nc@here 70000\nd@here", 2))
                .contains("list:2: node name: 'b'", "list:4: '70000'", "list:5: 'd@here'");
        assertThat(imported(peer, "a@here 1\na@here 2\nb@here [:::]:3", 2))
                .contains("list:2: a@here differs from line 1", "list:3: host ':::' does not");
        String json =
                """
                {"mappings": [{"node": "a@here", "port": 1},
                {"node": "b@here", "prot": 2},
                {"node": "c@here", "port": 3, "address": "h3"},
                {"node": "d@here", "port": [4]},
                {"node": "e@he\
                """;
        assertThat(imported(peer, json, 2))
                .contains(
                        "list:2:1: field: 'prot'",
                        "list:3:1: address: 'h3'",
                        "list:4:1: port",
                        "list:5:15: Unexpected end");
        assertThat(imported(peer, "{\"names\":[]}", 2)).contains("unexpected 'names'");
        assertThat(run(peer, 2, "mappings", "import", "missing")).contains("cannot read missing");
        assertThat(peer.get("/api/v1/mappings")).isEqualTo(NONE);
    }

    @Test
    void dashboardCsv_addsItsMappings_keepsTheirOverride_andSkipsRegistrations() throws Exception {
        imported(peer, "a@here localhost:1 --override", 0);
        String csv =
                """
                node,address,port,type,source,state,peer,creation,since,hostIs,conflicting
                a@here,127.0.0.1,1,normal,mapping,up,,,2026-01-01T00:00:00Z,verified,true
                a@here,127.0.0.1,0,hidden,live,up,69e5,7,2026-01-01T00:00:00Z,assumed,true
                '-b@here,::1,2,normal,mapping,up,,,2026-01-01T00:00:00Z,verified,false
                """;
        assertThat(imported(peer, csv, 0))
                .contains("list:3: skipped a@here", "1 added, 0 replaced, 1 unchanged, 1 skipped");
        assertThat(peer.get("/api/v1/mappings")).contains("\"override\":true", "\"-b@here\"");
    }

    @Test
    void incompleteAddress_isRejectedByImportAndAddNode() throws Exception {
        assertThat(imported(peer, "a@127.1 1", 2)).contains("'127.1' does not resolve");
        assertThat(run(peer, 2, "add-node", "a@here", "127.1:1")).contains("incomplete address");
        // 127.0.0.1 as one number
        assertThat(run(peer, 1, "add-node", "a@2130706433", "1")).contains("does not resolve");
        assertThat(peer.get("/api/v1/mappings")).isEqualTo(NONE);
    }

    @Test
    void loopbackAddress_isImportedOrAdded_withANote() throws Exception {
        assertThat(imported(peer, "a@db 127.0.0.1:1\nb@localhost 127.0.0.1:2\nc@here 3", 0))
                .contains("3 added", "note: mappings to a loopback address: 1.");
        assertThat(run(peer, 0, "add-node", "d@here", "127.0.0.1:4"))
                .contains("note: 127.0.0.1 is a loopback address");
        assertThat(run(peer, 0, "add-node", "d@here", "localhost:4")).doesNotContain("loopback");
    }

    @Test
    void addNode_portRefusesConnections_succeedsWithANote() throws Exception {
        try (ServerSocket open = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(run(peer, 0, "add-node", "d@here", "127.0.0.1:" + open.getLocalPort()))
                    .doesNotContain("refuses");
        }
        String output = run(peer, 0, "add-node", "d@here", "127.0.0.1:4");
        if (OS.LINUX.isCurrentOs()) {
            assertThat(output).contains("note: 127.0.0.1:4 refuses connections");
        } else {
            // Other systems must not probe, because the node would get a connection.
            assertThat(output).doesNotContain("refuses");
        }
    }

    @Test
    void override_unregisteredNode_advisesHidden() {
        assertThat(run(peer, 0, "add-node", "--override", "a@here", "1")).contains("'-hidden'");
    }

    @Test
    void localhostOfAnotherHost_isSkipped() throws Exception {
        String json =
                """
                [{"node": "a@localhost", "address": "127.0.0.1", "port": 1, "writer": "here"},
                 {"node": "a@localhost", "address": "127.0.0.1", "port": 2, "writer": "h2"}]
                """;
        assertThat(imported(peer, json, 0)).contains("belongs to h2", "1 added", "1 skipped");
        assertThat(peer.get("/api/v1/nodes/a@localhost")).contains("\"port\":1,");
    }

    @Test
    void peerWithAToken_refusesAnImportWithAnotherOne() throws Exception {
        Path token =
                Files.writeString(Files.createTempFile(directory, "token", ""), "x".repeat(16));
        try (RunningPeer guarded =
                RunningPeer.start(
                        directory.resolve("guarded"),
                        Map.of(ConfigurationKey.OPERATOR_FILE, token.toString()))) {
            Path other = Files.createTempFile(directory, "token", "");
            Files.writeString(other, "y".repeat(16));
            assertThat(imported(guarded, "a@here 1", 1, "--operator-file=" + other))
                    .contains("refused", "after 0 of 1");
            assertThat(imported(guarded, "a@here 1", 0, "--operator-file=" + token))
                    .contains("1 added");
        }
    }

    @Test
    void prune_removesWhatMatchesAndIsNotInTheFile() throws Exception {
        imported(peer, "db1@here 1\ndb2@here 2\nweb@here 3", 0);
        String file = "db1@here 1\ndb3@here 4";

        assertThat(imported(peer, file, 0, "--prune", "db*", "--dry-run").lines())
                .containsExactly(
                        "would add db3@here at 127.0.0.1:4",
                        "would remove db2@here",
                        "1 added, 0 replaced, 1 unchanged, 0 skipped, 1 removed (dry run)");
        assertThat(nodes()).containsExactly("db1@here", "db2@here", "web@here");

        assertThat(imported(peer, file, 0, "--prune", "db*")).contains("1 added", "1 removed");
        assertThat(nodes()).containsExactly("db1@here", "db3@here", "web@here");
        assertThat(imported(peer, file, 0, "--prune", "db*", "--format=json"))
                .startsWith(
                        "{\"added\":0,\"replaced\":0,\"unchanged\":2,\"skipped\":0,\"removed\":0}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "# all gone\n",
                "node,port\n",
                NONE,
                "b@here 2\nc@here",
                "b@here [:::]:3"
            })
    void prune_fileWithoutMappingsOrWithAnError_removesNothing(String text) throws Exception {
        imported(peer, "a@here 1", 0);

        assertThat(imported(peer, text, 2, "--prune", "*"))
                .containsPattern("nothing was (removed|imported)");
        assertThat(nodes()).containsExactly("a@here");
    }

    private List<String> nodes() throws MeshClientException {
        try (MeshClient client = peer.session()) {
            return client.mappings().stream().map(it -> it.node().toString()).toList();
        }
    }

    private String imported(RunningPeer into, String text, int exitCode, String... options)
            throws IOException {
        Path file = Files.writeString(directory.resolve("list"), text);
        List<String> words = new ArrayList<>(List.of("mappings", "import", file.toString()));
        words.addAll(List.of(options));
        return run(into, exitCode, words.toArray(String[]::new));
    }

    private static String run(RunningPeer at, int exitCode, String... words) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, UTF_8);
        Terminal terminal =
                new Terminal(
                        out,
                        out,
                        Map.of("EPMESH_EPMD_PORT", "" + at.epmdPort()),
                        Timings.LONG_TIMEOUTS);
        assertThat(Epmesh.run(terminal, _ -> 1, words)).as("%s", bytes).isEqualTo(exitCode);
        return bytes.toString(UTF_8);
    }
}
