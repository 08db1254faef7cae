package io.epmesh.names.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.names.FullName;
import io.epmesh.names.MeshState;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.table.NameTable;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NameHistoryTest {
    private final MeshState mesh = new MeshState();
    private NameHistory history = NameHistory.begin(7, NameTable.empty(MeshState.id(1)));

    NameHistoryTest() {
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.describe(2, "10.0.0.2", "h2");
        mesh.register(1, MeshState.verified("a@h1", 1));
        publish();
    }

    @Test
    void changedSince_severalVersions_namesEachOnce() {
        NameVersion before = history.version();
        mesh.register(2, MeshState.verified("b@h2", 2));
        publish();
        mesh.register(2, MeshState.verified("b@h2", 3));
        mesh.unregister(1, "a");
        publish();

        assertThat(changedSince(before).orElseThrow())
                .containsExactlyInAnyOrder(name("a@h1"), name("b@h2"));
        assertThat(history.winner(name("a@h1"))).isEmpty();
        assertThat(history.winner(name("b@h2")).map(NodeEntry::port)).contains(3);
    }

    @Test
    void changedSince_currentVersion_hasNoChanges() {
        assertThat(changedSince(history.version()).orElseThrow()).isEmpty();
    }

    @Test
    void changedSince_otherIncarnationOrFutureVersion_isUnknown() {
        assertThat(changedSince(new NameVersion(8, 1))).isEmpty();
        assertThat(changedSince(new NameVersion(7, 2))).isEmpty();
        assertThat(changedSince(new NameVersion(7, -1))).isEmpty();
    }

    @Test
    void next_sameAnswers_isTheSameVersion() {
        NameVersion before = history.version();
        mesh.describe(2, "10.0.0.9", "h2");
        publish();
        mesh.map("a@h1", "10.0.0.9", 9); // loses to the registration
        publish();

        // the registration is no longer the sole entry of its name
        assertThat(history.version()).isEqualTo(new NameVersion(7, before.number() + 1));
        assertThat(changedSince(before).orElseThrow()).containsExactly(name("a@h1"));
        mesh.map("a@h1", "10.0.0.9", 10);
        publish();
        assertThat(history.version()).isEqualTo(new NameVersion(7, before.number() + 1));
    }

    @Test
    void next_ownerIsOrphaned_changesItsNames() {
        NameVersion before = history.version();
        mesh.register(2, MeshState.verified("b@h2", 2));
        publish();
        mesh.phase(2, Phase.ORPHANED);
        publish();

        assertThat(changedSince(new NameVersion(7, before.number() + 1)).orElseThrow())
                .containsExactly(name("b@h2"));
    }

    @Test
    void next_nodeReportsFullName_changesOldAndNewName() {
        mesh.register(2, MeshState.assumed("b@h2", 2));
        publish();
        NameVersion before = history.version();
        mesh.register(
                2, MeshState.verified(MeshState.assumed("b@h2", 2), "h2.test", Optional.of(7L)));
        publish();

        assertThat(changedSince(before).orElseThrow())
                .containsExactlyInAnyOrder(name("b@h2"), name("b@h2.test"));
        assertThat(history.winner(name("b@h2"))).isEmpty();
    }

    @Test
    void changedSince_moreThanRemembered_isNotKnown() {
        NameVersion first = history.version();
        mesh.register(2, MeshState.verified("b@h2", 2));
        publish();
        NameVersion second = history.version();
        for (int i = 0; i < NameHistory.MAX_CHANGED_NAMES; i++) {
            mesh.register(2, MeshState.verified("n" + i + "@h2", 5));
        }
        publish();

        assertThat(changedSince(first)).isEmpty();
        assertThat(changedSince(second).orElseThrow()).hasSize(NameHistory.MAX_CHANGED_NAMES);
        mesh.register(2, MeshState.verified("c@h2", 2));
        publish();
        assertThat(changedSince(second)).isEmpty();
        assertThat(changedSince(new NameVersion(7, 3)).orElseThrow()).containsExactly(name("c@h2"));
    }

    @Test
    void names_areInOrder() {
        mesh.map("a@h1", "10.0.0.9", 9);
        mesh.map("c@h3", "10.0.0.9", 10);
        mesh.map("d@h2", "10.0.0.9", 11);
        publish();

        assertThat(history.table().names())
                .containsExactly(name("a@h1"), name("d@h2"), name("c@h3"));
    }

    private Optional<Set<FullName>> changedSince(NameVersion older) {
        if (!history.remembers(older)) {
            return Optional.empty();
        }
        Set<FullName> names = new HashSet<>();
        for (long number = older.number(); number < history.version().number(); ) {
            names.addAll(history.changedBy(++number));
        }
        return Optional.of(names);
    }

    private void publish() {
        history = history.next(mesh.publish(history.table(), 1));
    }

    private static FullName name(String full) {
        return FullName.parse(full);
    }
}
