package io.epmesh.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.CheckRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RehearsalFilesTest {
    @Test
    @Tag("integration")
    void sigterm_duringARehearsal_removesTheUnitAndTheDirectory(@TempDir Path run)
            throws Exception {
        Process check =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-cp",
                                System.getProperty("java.class.path"),
                                UnfinishedRehearsal.class.getName(),
                                run.toString())
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        try {
            assertThat(Path.of(check.inputReader().readLine())).hasContent("[Unit]");
            assertThat(run.toFile().list()).hasSize(2);

            assertThat(check.toHandle().destroy()).isTrue();

            assertThat(check.waitFor()).isEqualTo(128 + 15);
            assertThat(run).isEmptyDirectory();
        } finally {
            check.destroyForcibly();
        }
    }

    /// Creates the files, prints the unit's path, and waits until its input ends.
    static final class UnfinishedRehearsal {
        private UnfinishedRehearsal() {}

        public static void main(String[] arguments) throws IOException {
            Path run = Path.of(arguments[0]);
            try (var files = RehearsalFiles.create(run, CheckRequest.of(Optional.empty()))) {
                System.out.println(files.writeUnit(run, "[Unit]"));
                var _ = System.in.read();
            }
        }
    }
}
