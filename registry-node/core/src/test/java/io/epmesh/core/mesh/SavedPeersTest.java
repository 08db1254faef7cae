package io.epmesh.core.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Changes;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.names.MeshState;
import io.epmesh.names.table.NameTable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SavedPeersTest {
    private MeshState mesh = new MeshState();
    private NameTable table = NameTable.empty(MeshState.id(1));
    private SavedPeers members = SavedPeers.NONE;
    private Instant now = Instant.parse("2030-01-01T00:00:00Z");

    SavedPeersTest() {
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.describe(2, "10.0.0.2", "h2");
        mesh.describe(3, "10.0.0.3", "h3");
        publish();
    }

    @Test
    void restart_allOthersAreAbsent_untilTheyAreMet() {
        assertThat(absent()).isEmpty();
        restart();
        assertThat(absent()).containsExactly("h2", "h3");
        mesh.describe(2, "10.0.0.2", "h2");
        publish();
        assertThat(absent()).containsExactly("h3");
    }

    @Test
    void deadPeer_isKeptForADayFromItsDeath_howeverOftenThisOneRestarts() {
        mesh.phase(2, Phase.ORPHANED);
        publish();
        now = now.plus(Duration.ofHours(23));
        restart();
        assertThat(absent()).containsExactly("h2", "h3");
        now = now.plus(Duration.ofHours(1));
        assertThat(absent()).containsExactly("h3");
        restart();
        assertThat(members.all()).hasSize(1);
    }

    @Test
    void peerThatWasReaped_isNotRemembered() {
        mesh.drop(2);
        publish();
        restart();
        assertThat(absent()).containsExactly("h3");
    }

    @Test
    void absentPeer_newPeerHasItsHostName_isDropped() {
        restart();
        mesh.describe(4, "10.0.0.44", "h2");
        publish();
        assertThat(absent()).containsExactly("h3");
    }

    @Test
    void file_keepsTheMembers_andSkipsDamagedLines(@TempDir Path directory) throws Exception {
        mesh.phase(2, Phase.ORPHANED);
        publish();
        try (SavedPeersFile file = new SavedPeersFile(directory, members::all, List::of, _ -> {})) {
            file.changed();
        }
        Files.writeString(
                directory.resolve("members"),
                "nonsense\n" + MeshState.id(9) + " 1 - AAA=A\n\u00e9",
                StandardOpenOption.APPEND);
        try (SavedPeersFile file = new SavedPeersFile(directory, List::of, List::of, _ -> {})) {
            assertThat(file.read()).hasSize(2).isEqualTo(members.all());
        }
    }

    @ParameterizedTest
    @CsvSource({"hä, false", "hä 10.0.0.9, false", "other, true", "hä hä.test, true"})
    void file_saysWhetherTheHostHasANewName(String names, boolean isNew, @TempDir Path directory) {
        List<String> before = List.of("hä", "former", "10.0.0.1");
        try (SavedPeersFile file =
                new SavedPeersFile(directory, members::all, () -> before, _ -> {})) {
            file.changed();
        }
        List<String> now = List.of(names.split(" ", -1));
        try (SavedPeersFile file = new SavedPeersFile(directory, List::of, () -> now, _ -> {})) {
            assertThat(file.read()).hasSize(2);
            assertThat(file.saysRenamed()).isEqualTo(isNew);
        }
    }

    private void restart() {
        members = SavedPeers.of(members.all(), now);
        table = NameTable.empty(MeshState.id(1));
        mesh = new MeshState();
        mesh.describe(1, "10.0.0.1", "h1");
        publish();
    }

    private void publish() {
        Changes changes = mesh.changes();
        table = table.next(mesh.snapshot(1), changes, Set.of());
        members = members.next(table, changes, now);
    }

    private List<String> absent() {
        return members.absentAt(now).stream().map(it -> it.entry().hosts().getFirst()).toList();
    }
}
