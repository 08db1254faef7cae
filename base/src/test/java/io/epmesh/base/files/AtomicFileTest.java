package io.epmesh.base.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicFileTest {
    @TempDir Path directory;

    @Test
    void close_withoutACommit_keepsTheFileAndLeavesNoDraft() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "old");

        try (AtomicFile atomic = new AtomicFile(file)) {
            Files.writeString(atomic.draft(), "ne");
        }

        assertThat(file).hasContent("old");
        assertThat(directory.toFile().list()).containsExactly("file");
    }

    @Test
    void write_linkInPlaceOfTheDraft_isNotFollowed() throws IOException {
        Path other = Files.writeString(directory.resolve("other"), "kept");
        Files.createSymbolicLink(directory.resolve("file.new"), other);

        AtomicFile.write(directory.resolve("file"), "new");

        assertThat(directory.resolve("file")).hasContent("new");
        assertThat(other).hasContent("kept");
    }

    @Test
    void write_withAMode_ignoresTheUmask() throws IOException {
        var mode = PosixFilePermissions.fromString("rw-rw--w-");

        AtomicFile.write(directory.resolve("file"), "new", mode);

        assertThat(Files.getPosixFilePermissions(directory.resolve("file"))).isEqualTo(mode);
    }
}
