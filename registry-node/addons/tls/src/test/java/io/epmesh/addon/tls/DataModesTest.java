package io.epmesh.addon.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.disk.DataModes;
import io.epmesh.core.mesh.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataModesTest {
    @TempDir private Path data;

    @Test
    void fix_worldWritableFiles_restrictsThemAndKeepsSetgid() throws Exception {
        try (DataDirectory directory = DataDirectory.open(data, "epmesh")) {
            directory.journal().orElseThrow().journal().close();
        }
        List<Path> own = list(data);
        MeshKeys.certify(data, "h1");
        List<Path> tls = list(data.resolve("tls"));
        for (Path file : Stream.concat(own.stream(), tls.stream()).toList()) {
            chmod(file, 0666);
        }
        chmod(data.resolve("tls"), 02777);
        chmod(data, 0777);

        fix();
        assertThat(own).isNotEmpty().allSatisfy(it -> assertThat(mode(it)).isEqualTo("644"));
        assertThat(tls).isNotEmpty().allSatisfy(it -> assertThat(mode(it)).isEqualTo("640"));
        assertThat(mode(data.resolve("tls"))).isEqualTo("2750");
        assertThat(mode(data)).isEqualTo("755");
    }

    @Test
    void fix_foreignFileOrSharedDirectory_isUnchanged() throws Exception {
        Path foreign = chmod(Files.createFile(data.resolve("notes")), 0666);
        Files.createSymbolicLink(data.resolve("hosts"), foreign);
        Path closed = chmod(Files.createFile(data.resolve("identity")), 0600);
        chmod(data, 01777);

        fix();
        assertThat(List.of(mode(foreign), mode(closed), mode(data)))
                .containsExactly("666", "600", "1777");
        assertThat(DataModes.excesses(data))
                .singleElement()
                .hasToString(data + " has mode 1777 (expected: 1755)");
    }

    private void fix() {
        try (DataModes modes =
                new DataModes(
                        data,
                        bug -> {
                            throw new AssertionError(bug);
                        })) {
            modes.fix();
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    private static Path chmod(Path file, int mode) throws IOException {
        return Files.setAttribute(file, "unix:mode", mode);
    }

    private static String mode(Path file) throws IOException {
        return Integer.toOctalString((int) Files.getAttribute(file, "unix:mode") & 07777);
    }
}
