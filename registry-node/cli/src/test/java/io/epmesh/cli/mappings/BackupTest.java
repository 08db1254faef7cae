package io.epmesh.cli.mappings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.json.MeshJson;
import io.epmesh.cli.mappings.ImportPlan.Action;
import io.epmesh.cli.mappings.MappingFile.Row;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.MappingRequest;
import io.epmesh.names.MappingTarget;
import io.epmesh.names.MappingValue;
import io.epmesh.names.MeshState;
import io.epmesh.names.NodeMapping;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.table.NameTable;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Imported mappings must keep following a host whose address changes, and `localhost` in an export
/// must keep meaning the exporting host.
///
/// Mappings are added and exported on h2, and imported on h1.
class BackupTest {
    private static final FullName APP = FullName.parse("app@h2");
    private static final Map<String, String> RESOLVER =
            Map.of("localhost", "127.0.0.1", "alias", "10.0.0.2", "10.0.0.2", "10.0.0.2");

    private MeshState mesh = new MeshState();

    @BeforeEach
    void twoHosts() {
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.describe(2, "10.0.0.2", "h2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "h2:1", "10.0.0.2:1", "alias:1", "localhost:1"})
    void hostHasMoved_importChangesNothing(String endpoint) throws IOException {
        String backup = addAndExport(endpoint);
        mesh.describe(2, "10.0.0.22", "h2");

        assertThat(imported(backup).rows(Action.UNCHANGED)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "1,           10.0.0.22",
        "10.0.0.2:1,  10.0.0.22",
        "alias:1,     10.0.0.22",
        "localhost:1, 127.0.0.1"
    })
    void newMesh_hostJoinsAfterTheImport_isFollowed(String endpoint, String onItsHost)
            throws IOException {
        String backup = addAndExport(endpoint);
        mesh = new MeshState();
        mesh.describe(1, "10.0.0.1", "h1");

        assertThat(imported(backup).rows(Action.ADDED)).hasSize(1);
        assertThat(addressOn(1)).isEqualTo("10.0.0.2");

        mesh.describe(3, "10.0.0.22", "h2");
        assertThat(addressOn(1)).isEqualTo("10.0.0.22");
        assertThat(addressOn(3)).isEqualTo(onItsHost);
    }

    @Test
    void removedAfterAMove_isRestored_withTheNewAddressForOlderPeers() throws IOException {
        String backup = addAndExport("1");
        mesh.describe(2, "10.0.0.22", "h2");
        mesh.unmap(APP.toString());

        Row row = imported(backup).rows(Action.ADDED).getFirst();

        assertThat(store(row.request(), 1).address()).isEqualTo("10.0.0.22");
    }

    @Test
    void exportOfVersion050_givenAsAnAddress_keepsItWhileTheHostHasIt() throws IOException {
        mesh.describe(2, "10.1.0.2", "h2", "10.0.0.2", "10.1.0.2");
        String backup =
                """
                [{"node": "app@h2", "given": "10.0.0.2", "address": "10.0.0.2", "port": 1,
                  "target": {"address": "10.0.0.2", "host": "h2", "peer": "%s"}}]
                """
                        .formatted(MeshState.id(2));
        imported(backup);
        assertThat(addressOn(1)).isEqualTo("10.0.0.2");
        assertThat(imported(backup).rows(Action.UNCHANGED)).hasSize(1);
    }

    @Test
    void fixedAddress_survivesExportAndImport() throws IOException {
        NodeMapping fixed =
                new NodeMapping(
                        APP,
                        new MappingValue(Optional.of("h2"), 1, false, false),
                        "10.0.0.77",
                        "h2",
                        Optional.empty());
        mesh.put(fixed.key(), fixed.encode());
        String backup = export();
        mesh.unmap(APP.toString());

        imported(backup);

        assertThat(addressOn(1)).isEqualTo("10.0.0.77");
    }

    @Test
    void addressEditedInTheFile_overridesTheTarget() throws IOException {
        imported(addAndExport("1").replaceFirst("10.0.0.2", "10.0.0.9"));
        assertThat(addressOn(1)).isEqualTo("10.0.0.9");
    }

    @Test
    void exportOfAnOlderRelease_keepsItsLoopbackOnAllHosts() throws IOException {
        String backup =
                """
                [{"node": "app@h2", "given": "localhost", "address": "127.0.0.1", "port": 1}]
                """;
        Row row = imported(backup).rows(Action.ADDED).getFirst();
        assertThat(row.request().sharesLoopback()).as("gets a note").isTrue();
        assertThat(addressOn(2)).isEqualTo("127.0.0.1");
    }

    @Test
    void plainLineWithLocalhost_leadsToTheImportingHost() throws IOException {
        imported("app@h2 localhost:1");
        assertThat(addressOn(1)).isEqualTo("127.0.0.1");
        assertThat(addressOn(2)).isEqualTo("10.0.0.1");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    7 | target: '7'
                    {"address": "h2"} | address: 'h2'
                    {"address": "10.0.0.2", "hots": "h2"} | field: 'target.hots'
                    {"address": "10.0.0.2", "host": "h2", "peer": "1"} | peer id: 1
                    {"address": "10.0.0.2", "host": "h2", "loopback": "x"} | address: 'x'
                    """)
    void badTarget_isRefused(String target, String error) throws IOException {
        String row =
                """
                [{"node": "app@h2", "address": "10.0.0.2", "port": 1, "target": %s}]
                """
                        .formatted(target);
        assertThat(MappingFile.parse(row).errors()).singleElement().asString().contains(error);
    }

    private String addAndExport(String endpoint) throws IOException {
        store(MappingFile.parse(APP + " " + endpoint).rows().getFirst().request(), 2);
        return export();
    }

    private String export() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        MeshJson.mappings(out, mappingsOn(2));
        return out.toString(UTF_8);
    }

    private ImportPlan imported(String text) throws IOException {
        MappingFile file = MappingFile.parse(text);
        assertThat(file.errors()).isEmpty();
        ImportPlan plan = new ImportPlan(file.rows(), peers(mesh.table(1)), mappingsOn(1));
        assertThat(plan.errors()).isEmpty();
        Stream.of(Action.ADDED, Action.REPLACED)
                .flatMap(action -> plan.rows(action).stream())
                .forEach(row -> store(row.request(), 1));
        return plan;
    }

    /// Does what the peer of a host does with a request.
    private NodeMapping store(MappingRequest request, int host) {
        MappingTarget target =
                MappingTarget.of(
                                request,
                                mesh.table(host).peerHosts(),
                                BackupTest::resolve,
                                BackupTest::resolve)
                        .orElseThrow();
        NodeMapping mapping = NodeMapping.of(request, target, "h" + host);
        mesh.put(mapping.key(), mapping.encode());
        return mapping;
    }

    private static Optional<String> resolve(String host) {
        return Optional.ofNullable(RESOLVER.get(host));
    }

    private List<MappingEntry> mappingsOn(int host) {
        return List.copyOf(mesh.table(host).mappingsOf(APP).values());
    }

    private String addressOn(int host) {
        return mesh.table(host).lookup(APP).orElseThrow().address();
    }

    private static List<PeerEntry> peers(NameTable table) {
        return table.descriptions().entrySet().stream()
                .map(it ->
                        new PeerEntry(
                                it.getKey().toString(),
                                it.getValue().hosts(),
                                PeerEntry.State.UP,
                                it.getValue().advertise(),
                                4369,
                                it.getValue().gossipAddress(),
                                "1",
                                1,
                                0,
                                Optional.empty(),
                                it.getKey().equals(table.snapshot().self()),
                                0,
                                List.of(),
                                List.of()))
                .toList();
    }
}
