package io.epmesh.cli.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.cli.Epmesh;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Timing;
import io.epmesh.gossip.transport.MeshKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeysNewCommandTest {
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @TempDir Path directory;

    @Test
    void keysNew_freshFile_makesAUsableKey() throws IOException {
        Path file = directory.resolve("mesh.pem");
        assertThat(run("keys", "new", file.toString())).isEqualTo(ExitCode.OK);
        assertThat(MeshKey.read(file)).isNotNull();
    }

    @Test
    void keysNew_existingFile_isKept() throws IOException {
        Path file = Files.writeString(directory.resolve("mesh.pem"), "precious");
        assertThat(run("keys", "new", file.toString())).isEqualTo(ExitCode.NO);
        assertThat(Files.readString(file)).isEqualTo("precious");
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("already exists");
    }

    @Test
    void keysNew_noSuchDirectory_saysSo() {
        Path file = directory.resolve("none/mesh.pem");
        assertThat(run("keys", "new", file.toString())).isEqualTo(ExitCode.NO);
        assertThat(err.toString(StandardCharsets.UTF_8))
                .contains(file + ": No such file or directory");
    }

    private int run(String... arguments) {
        Terminal terminal =
                new Terminal(
                        new PrintStream(new ByteArrayOutputStream(), true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8),
                        Map.of(),
                        Timing.REAL);
        return Epmesh.run(terminal, _ -> ExitCode.OK, arguments);
    }
}
