package io.epmesh.cli.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InetrcCopiesTest {
    @TempDir private Path home;

    /// A file in place of a directory stands for one that cannot be written, also by root.
    @Test
    void write_asRoot_triesTheSystemThenTheStateDirectoryThenTheCache() throws IOException {
        assertThat(directoryWith("var/copies")).isEqualTo(home.resolve("var/copies"));

        Files.createFile(home.resolve("closed"));
        assertThat(directoryWith("closed/copies"))
                .isEqualTo(home.resolve(".local/state/epmesh-env"));

        Files.move(home.resolve(".local"), home.resolve("moved"));
        Files.createFile(home.resolve(".local"));
        assertThat(directoryWith("closed/copies")).isEqualTo(home.resolve(".cache/epmesh"));
    }

    private Path directoryWith(String ofSystem) throws IOException {
        return new InetrcCopies(Map.of("HOME", "" + home), Optional.of(home.resolve(ofSystem)))
                .write("{lookup, [native]}.\n", "h1")
                .resolveSibling(".")
                .normalize();
    }
}
