package io.epmesh.core.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFileTest {
    @TempDir private Path directory;

    @Test
    void linesOfManyRuns_leaveTheNewestInTwoFiles() throws IOException {
        Path file = directory.resolve("log");
        for (int line = 10; line <= 20; line++) {
            try (LogFile log = new LogFile(file, 10)) {
                log.write((line + "\n").getBytes(UTF_8));
            }
        }
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("log", "log.1");
        assertThat(directory.resolve("log.1")).hasContent("16\n17\n18\n");
        assertThat(file).hasContent("19\n20\n");
    }

    @Test
    void copyFails_logGoesOnWithinItsLimit() throws IOException {
        Path file = Files.writeString(directory.resolve("log"), "123456789\n");
        Files.createDirectories(directory.resolve("log.1/in-the-way"));
        try (LogFile log = new LogFile(file, 10)) {
            assertThatThrownBy(() -> log.write('a')).isInstanceOf(IOException.class);
            log.write('b');
        }
        assertThat(file).hasContent("b");
    }

    @Test
    void missingDirectory_isExplained() {
        assertThatThrownBy(() -> new LogFile(directory.resolve("no/log"), 10))
                .hasMessageContainingAll("log-file: ", "no/log", "expected: ");
    }
}
