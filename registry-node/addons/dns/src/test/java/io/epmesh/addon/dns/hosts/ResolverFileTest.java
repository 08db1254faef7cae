package io.epmesh.addon.dns.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.core.RestrictedJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class ResolverFileTest {
    @ParameterizedTest
    @ValueSource(strings = {"---------", "r--r--r--"})
    void publish_fileNotWritable_replacesIt(String mode, @TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("hosts"), "old");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
        boolean isRoot = Files.isWritable(file);

        var _ =
                RestrictedJvm.run(
                        isRoot ? "setpriv --bounding-set -dac_override,-dac_read_search" : "env",
                        Publisher.class,
                        file.toString());

        assertThat(file).hasContent("new");
        assertThat(new ResolverFile(file).isPublished("new")).isTrue();
    }

    static final class Publisher {
        private Publisher() {}

        static void main(String[] arguments) throws IOException {
            new ResolverFile(Path.of(arguments[0])).publish("new");
        }
    }
}
