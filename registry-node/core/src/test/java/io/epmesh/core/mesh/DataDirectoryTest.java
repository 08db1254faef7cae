package io.epmesh.core.mesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.journal.Identity;
import io.epmesh.gossip.journal.Journal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {
    @TempDir private Path temp;

    @Test
    void open_again_isTheSamePeerOfAHigherIncarnation() throws Exception {
        Identity first = identityOf(temp.resolve("deep/down"));
        Identity second = identityOf(temp.resolve("deep/down"));

        assertThat(second.peer()).isEqualTo(first.peer());
        assertThat(second.incarnation()).isGreaterThan(first.incarnation());
        assertThat(second.persistent()).isTrue();
    }

    @Test
    void open_clockSetBack_stillRaisesTheIncarnation() throws Exception {
        Identity first = identityOf(temp);
        Path file = temp.resolve("identity");
        long ahead = first.incarnation() + 1_000_000_000_000L;
        Files.writeString(file, "peer = %s%nincarnation = %d%n".formatted(first.peer(), ahead));

        assertThat(identityOf(temp).incarnation()).isGreaterThan(ahead);
    }

    @Test
    void open_whereAnotherPeerRuns_isRefused() throws Exception {
        try (DataDirectory running = DataDirectory.open(temp, "epmesh")) {
            assertThat(running.journal()).isPresent();
            assertThatThrownBy(() -> DataDirectory.open(temp, "epmesh"))
                    .isInstanceOf(DataDirectory.InUseException.class)
                    .hasMessage(
                            "data-dir: %s is in use by another peer. Each peer on a host needs its"
                                    + " own data-dir, epmd-port, gossip-port and http",
                            temp);
            closeJournal(running);
        }
        assertThat(identityOf(temp).persistent()).isTrue();
    }

    /// The start must fail. A peer that ran without its directory would refuse all changes to
    /// mappings, and only its log would say why.
    @Test
    void open_journalOfANewerVersion_stopsTheStartAndFreesTheDirectory() throws Exception {
        identityOf(temp);
        Path journal = temp.resolve("mappings.journal");
        byte[] newer = Files.readAllBytes(journal);
        newer[5] = 9;
        Files.write(journal, newer);
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> DataDirectory.open(temp, "epmesh"))
                    .isInstanceOf(Journal.NewerFormatException.class)
                    .hasMessageContaining("newer version");
        }
        assertThat(journal).hasBinaryContent(newer);
    }

    @Test
    void open_unusablePath_usesATemporaryIdentity() throws Exception {
        Path file = Files.writeString(temp.resolve("file"), "in the way");
        Identity first = identityWithout(file);
        Identity second = identityWithout(file.resolve("below"));

        assertThat(first.persistent()).isFalse();
        assertThat(second.peer()).isNotEqualTo(first.peer());
        assertThat(file).hasContent("in the way");
    }

    @Test
    void open_damagedIdentity_setsItAsideAndKeepsANewOne() throws Exception {
        for (byte[] damaged : new byte[][] {{}, {'?'}, {-1, -2, 0}}) {
            Files.write(temp.resolve("identity"), damaged);

            PeerId repaired = identityOf(temp).peer();

            assertThat(identityOf(temp).peer()).isEqualTo(repaired);
            assertThat(temp.resolve("identity.damaged")).hasBinaryContent(damaged);
        }
    }

    @Test
    void open_forAnotherMesh_setsTheDataAsideUntilTheHostReturns() throws Exception {
        assertThat(append("staging", 1)).isEmpty();
        PeerId staging = Identity.storedPeer(temp).orElseThrow();
        Path peers = Files.writeString(temp.resolve("peers"), "192.0.2.1:4370");

        assertThat(append("production", 2)).isEmpty();
        assertThat(Identity.storedPeer(temp)).get().isNotEqualTo(staging);
        assertThat(peers).doesNotExist();

        assertThat(append("staging", 3)).containsExactly(1);
        assertThat(Identity.storedPeer(temp)).hasValue(staging);
        assertThat(append("production", 4)).containsExactly(2);
    }

    @Test
    void open_withoutAValidLabel_keepsTheData() throws Exception {
        append("staging", 1);
        Files.delete(temp.resolve("mesh"));
        assertThat(append("production", 2)).containsExactly(1);
        Files.writeString(temp.resolve("mesh"), "x/../y");
        assertThat(append("production", 3)).containsExactly(1, 2);
    }

    @Test
    void open_afterAnInterruptedMove_losesAndMixesNothing() throws Exception {
        append("staging", 1);
        Path obstacle = Files.createDirectories(temp.resolve("mesh.new/undeletable"));
        identityWithout(temp);
        Files.delete(obstacle);

        assertThat(append("staging", 2)).containsExactly(1);
        assertThat(append("epmesh", 3)).isEmpty();
    }

    /// Opens the directory for a mesh, appends a record to the journal, and returns the earlier
    /// records.
    private List<Integer> append(String mesh, int record) throws Exception {
        try (DataDirectory directory = DataDirectory.open(temp, mesh)) {
            Journal.Opened opened = directory.journal().orElseThrow();
            opened.journal().append(new byte[] {(byte) record});
            closeJournal(directory);
            return opened.records().stream().map(bytes -> (int) bytes[0]).toList();
        }
    }

    @Test
    void open_damagedJournal_setsItAsideAndKeepsWhatWasWhole() throws Exception {
        Path file = temp.resolve("mappings.journal");
        try (Journal journal = Journal.open(file).journal()) {
            journal.append(new byte[] {1});
            journal.append(new byte[] {2});
            journal.append(new byte[] {3});
        }
        byte[] bytes = Files.readAllBytes(file);
        bytes[8 + 9 + 8] ^= 1; // the payload of the second record
        Files.write(file, bytes);

        try (DataDirectory directory = DataDirectory.open(temp, "epmesh")) {
            Journal.Opened opened = directory.journal().orElseThrow();
            assertThat(opened.records()).containsExactly(new byte[] {1});
            assertThat(opened.setAside().orElseThrow()).hasBinaryContent(bytes);
            closeJournal(directory);
        }
    }

    @Test
    void renew_existingIdentity_persistsANewPeerId() throws Exception {
        Identity first = identityOf(temp);
        DataDirectory.renew(temp, false);
        Identity second = identityOf(temp);

        assertThat(second.peer()).isNotEqualTo(first.peer());
        assertThat(identityOf(temp).peer()).isEqualTo(second.peer());
    }

    private static Identity identityOf(Path directory) throws Exception {
        try (DataDirectory opened = DataDirectory.open(directory, "epmesh")) {
            closeJournal(opened);
            return opened.identity();
        }
    }

    private static Identity identityWithout(Path directory) throws Exception {
        try (DataDirectory opened = DataDirectory.open(directory, "epmesh")) {
            assertThat(opened.journal()).isEmpty();
            return opened.identity();
        }
    }

    private static void closeJournal(DataDirectory directory) throws Exception {
        directory.journal().orElseThrow().journal().close();
    }
}
