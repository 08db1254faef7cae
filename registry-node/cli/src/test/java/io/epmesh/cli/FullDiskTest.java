package io.epmesh.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Commands that can create files, but cannot write to them. A size limit of 0 has that effect for
/// any user.
@Tag("integration")
@Timeout(120)
final class FullDiskTest {
    @TempDir private Path directory;

    @Test
    void output_toAFile_isReportedAsIncomplete() throws Exception {
        assertThat(shell("epmesh help >backup"))
                .isEqualTo(
                        """
                        epmesh: cannot write to standard output, so the output is incomplete. Is the disk full?
                        exit 1
                        """);
    }

    /// The shell opens the pipe while a reader exists, and starts `epmesh` after the reader has
    /// exited.
    @Test
    void output_toAClosedPipe_isNoError() throws Exception {
        assertThat(shell("mkfifo pipe; true <pipe & exec 3>pipe; wait; epmesh help >&3"))
                .isEqualTo("exit 0\n");
    }

    @Test
    void keysNew_leavesNoFileThatWouldBlockTheNextAttempt() throws Exception {
        assertThat(shell("epmesh keys new mesh.pem"))
                .startsWith("epmesh: cannot create mesh.pem: ")
                .endsWith("exit 1\n");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void run_saysWhatToDo() throws Exception {
        assertThat(shell("epmesh run -- true"))
                .startsWith("epmesh: cannot write ./operator: ")
                .endsWith("Set TMPDIR to another place\nexit 2\n");
    }

    /// {@return what the script printed, and its exit code}
    private String shell(String script) throws IOException {
        String setUp =
                """
                ulimit -f 0
                epmesh() { "$JAVA" -XX:-UsePerfData -Depmesh.run=. io.epmesh.cli.Epmesh "$@"; }
                """;
        ProcessBuilder shell =
                new ProcessBuilder("sh", "-c", setUp + script + "; echo exit $?")
                        .directory(directory.toFile())
                        .redirectErrorStream(true);
        shell.environment().put("JAVA", System.getProperty("java.home") + "/bin/java");
        shell.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        return new String(shell.start().getInputStream().readAllBytes(), UTF_8);
    }
}
