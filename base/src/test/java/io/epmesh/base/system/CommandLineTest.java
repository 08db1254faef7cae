package io.epmesh.base.system;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandLineTest {
    @Test
    void read_keepsSpaces_emptyWords_andLongOnes(@TempDir Path process) throws IOException {
        String path = "x".repeat(100_000);
        assertThat(read(process, "beam\0a b\0\0" + path + "\0"))
                .hasValue(List.of("beam", "a b", "", path));
    }

    @Test
    void read_withoutTheLastTerminator_hasTheLastWord(@TempDir Path process) throws IOException {
        assertThat(read(process, "beam\0-name")).hasValue(List.of("beam", "-name"));
    }

    @Test
    void read_malformedBytes_spoilOnlyTheirWord(@TempDir Path process) throws IOException {
        assertThat(read(process, "ÿ\0Ã©\0")).hasValue(List.of("\ufffd", "é"));
    }

    @Test
    void read_endedProcessOrZombie_isEmpty(@TempDir Path process) throws IOException {
        assertThat(CommandLine.read(process)).isEmpty();
        assertThat(read(process, "")).isEmpty();
    }

    @Test
    void after_severalMatches_takesTheFirstInTheLine() {
        CommandLine line =
                new CommandLine(List.of("beam", "-name", "a", "-sname", "b", "-sname", "c"));
        assertThat(line.after("-sname")).hasValue("b");
        assertThat(line.after("-sname", "-name")).hasValue("a");
    }

    @Test
    void after_missingOrLastFlag_isEmpty() {
        CommandLine line = new CommandLine(List.of("beam", "-boot_var", "x", "-mode"));
        assertThat(line.after("-boot")).isEmpty();
        assertThat(line.after("-mode")).isEmpty();
    }

    private static Optional<List<String>> read(Path process, String bytes) throws IOException {
        Files.writeString(process.resolve("cmdline"), bytes, ISO_8859_1);
        return CommandLine.read(process).map(CommandLine::words);
    }
}
