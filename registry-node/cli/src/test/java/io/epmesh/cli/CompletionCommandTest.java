package io.epmesh.cli;

import static io.epmesh.base.Waits.HANG;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Timing;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Types into real shells on a terminal, which zsh's module `zpty` provides.
@Tag("integration")
class CompletionCommandTest {
    /// A zsh script that types lines into the shell under test. In that shell, `epmesh` is a
    /// function that records its arguments.
    private static final String TYPIST =
            """
            zmodload zsh/zpty
            zpty shell $1
            zpty -w shell $2'; . ./script; epmesh() { echo "$*" >>completed; }'
            for line in $argv[3,-1]; do zpty -w shell "epmesh $line"; done
            zpty -w shell exit
            zpty -r shell
            """;

    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource({
        "bash, bash --norc, unset HISTFILE",
        "zsh, zsh -f, autoload compinit; compinit -uD"
    })
    void tab_completesCommandsOptionsAndFiles(String shell, String start, String setUp)
            throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/bin/zsh")), "zsh is not installed");
        Files.createFile(directory.resolve("peer.conf"));
        try (PrintStream out = new PrintStream(directory.resolve("script").toFile(), UTF_8)) {
            Terminal terminal = new Terminal(out, out, Map.of(), Timing.REAL);
            assertThat(Epmesh.run(terminal, _ -> 1, "completion", shell)).isZero();
        }
        Process typist =
                new ProcessBuilder(
                                "/bin/zsh",
                                "-fc",
                                TYPIST,
                                "zsh",
                                start,
                                setUp,
                                "rem\t",
                                "conf\ts\t--fo\t",
                                "start --key-f\tpe\t",
                                "doctor --config=pe\t",
                                "keys new pe\t",
                                "names --match pe\t",
                                "he\tadd\t",
                                "help ke\tn\t",
                                "help names rem\t")
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("screen").toFile())
                        .start();
        try {
            assertThat(typist.waitFor(HANG)).isTrue();
        } finally {
            typist.destroy();
        }

        assertThat(Files.readAllLines(directory.resolve("completed")))
                .containsExactly(
                        "remove-node",
                        "config show --format",
                        "start --key-file peer.conf",
                        "doctor --config=peer.conf",
                        "keys new peer.conf",
                        "names --match pe",
                        "help add-node",
                        "help keys new",
                        "help names rem");
    }
}
