package io.epmesh.doctor.inspection;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReleaseTest {
    @TempDir private Path directory;

    @Test
    void lacksSsl_dependsOnBootScriptModeAndLibraries() throws Exception {
        Path release = directory.resolve("root/shop");
        Files.createDirectories(release.resolve("lib"));
        Files.writeString(release.resolve("bare.boot"), "kernel stdlib");
        Files.writeString(release.resolve("full.boot"), "kernel inet_tls_dist");
        assertThat(lacksSsl("-root /shop -boot /shop/bare")).isTrue();
        assertThat(lacksSsl("-root /shop -boot /shop/full -mode embedded")).isFalse();
        assertThat(lacksSsl("-root /shop -boot /shop/unknown -mode")).isFalse();
        Files.createDirectory(release.resolve("lib/ssl-11.0"));
        assertThat(lacksSsl("-root /shop -boot /shop/bare")).isFalse();
        assertThat(lacksSsl("-root /shop -boot /shop/bare -mode embedded")).isTrue();
    }

    private boolean lacksSsl(String commandLine) throws Exception {
        Files.writeString(directory.resolve("cmdline"), commandLine.replace(' ', '\0'));
        return new Release(directory).lacksSsl();
    }
}
