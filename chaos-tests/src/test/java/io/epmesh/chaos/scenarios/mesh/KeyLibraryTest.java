package io.epmesh.chaos.scenarios.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.Peer;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Bouncy Castle is not on the built program's class path. `IssuerLoader` must find its jar.
final class KeyLibraryTest {
    @Test
    void keysNew_worksWithoutTheLibraryOnTheClassPath(@TempDir Path directory) throws IOException {
        try (DirectoryStream<Path> found = Files.newDirectoryStream(Peer.APP, "epmesh-cli-*.jar");
                JarFile jar = new JarFile(found.iterator().next().toFile())) {
            assertThat(jar.getManifest().getMainAttributes().getValue("Class-Path"))
                    .contains("netty")
                    .doesNotContain("bcprov");
        }
        Path key = directory.resolve("key");
        Commands.run(Peer.withApp(new ProcessBuilder(Peer.LAUNCHER, "keys", "new", "" + key)))
                .orFail();

        assertThat(key).content().contains("BEGIN CERTIFICATE");
    }
}
