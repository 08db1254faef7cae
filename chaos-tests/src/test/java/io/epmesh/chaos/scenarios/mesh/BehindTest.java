package io.epmesh.chaos.scenarios.mesh;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.ErlangClient;
import io.epmesh.chaos.hosts.Finished;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Mesh;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// A peer that is new, restarted or partitioned may lack mappings. It must not acknowledge removals
/// and imports without a warning, because the other peers' mappings may override them later.
final class BehindTest {
    @Test
    void peerThatMayBeBehind_catchesUpOrWarns() throws Exception {
        try (Mesh mesh = Mesh.start(2, "behind")) {
            cutOff_warnsAtOnce_andImportsItsRows(mesh);
            restartedAlone_refusesToRemoveWhatItLacks(mesh);
            healed_removesWithoutAWarning(mesh);
        }
    }

    private static void cutOff_warnsAtOnce_andImportsItsRows(Mesh mesh) throws Exception {
        Host h1 = mesh.host(1);
        Host h2 = mesh.host(2);
        h2.epmesh("add-node", "kept@h1", "1").orFail();
        eventually().untilAsserted(() -> h1.epmesh("lookup", "kept@h1").orFail());
        mesh.hosts().cut(h1, h2);
        h1.epmesh("add-node", "kept@h1", "2").orFail();
        h1.epmesh("add-node", "db@h1", "3").orFail();

        Finished removal = h2.epmesh("remove-node", "db@h1").orFail();
        assertThat(removal.out()).isEqualTo("no mapping of db@h1\n");
        assertThat(removal.err()).contains("warning: this peer cannot reach h1");
        assertThat(h2.epmesh("fix", "--all").orFail().err()).contains("cannot reach h1");

        String export = h2.get("/api/v1/mappings");
        assertThat(export).contains("\"caughtUp\":true,\"unreached\":[\"h1\"]");
        Path file = Files.writeString(h2.directory().resolve("export.json"), export);
        assertThat(h2.epmesh("mappings", "import", file.toString()).orFail().out())
                .contains("0 replaced, 1 unchanged");
    }

    private static void restartedAlone_refusesToRemoveWhatItLacks(Mesh mesh) throws Exception {
        Host h2 = mesh.host(2);
        mesh.peer(2).stop();
        mesh.peer(2).restart();
        h2.epmesh("wait").orFail();

        Finished removal = h2.epmesh("remove-node", "db@h1");
        assertThat(removal.exit()).isEqualTo(1);
        assertThat(removal.err()).contains("Try again", "cannot reach h1");
        assertThat(h2.epmesh("mappings", "--format", "json").orFail().err())
                .contains("has not caught up");

        String client = ErlangClient.install(h2.directory().resolve("lib")).toString();
        String program =
                "{error, {refused, _}} = epmesh:remove_node(db@h1), [_] = epmesh:list_nodes(),"
                        + " logger_std_h:filesync(default), halt().";
        assertThat(
                        h2.run(
                                        "erl",
                                        "-noinput",
                                        "-sname",
                                        "a",
                                        "-pa",
                                        client,
                                        "-epmd_module",
                                        "epmesh_epmd",
                                        "-eval",
                                        program)
                                .orFail()
                                .out())
                .containsOnlyOnce("cannot reach h1");
    }

    private static void healed_removesWithoutAWarning(Mesh mesh) {
        Host h1 = mesh.host(1);
        Host h2 = mesh.host(2);
        mesh.hosts().heal();
        eventually()
                .untilAsserted(() ->
                        assertThat(h2.epmesh("remove-node", "db@h1").orFail().err()).isEmpty());

        eventually()
                .untilAsserted(
                        () -> assertThat(h1.get("/api/v1/mappings")).doesNotContain("db@h1"));
        assertThat(h1.get("/api/v1/nodes/kept@h1")).contains("\"port\":1,");
    }
}
