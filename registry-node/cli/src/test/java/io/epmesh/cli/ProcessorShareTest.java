package io.epmesh.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.base.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The launcher gives a peer in its own session a larger share of busy processors. A script stands
/// in for the virtual machine, and prints the priority of its session.
@Timeout(120)
@Tag("integration")
class ProcessorShareTest {
    @TempDir private Path directory;

    @BeforeEach
    void standIn() throws Exception {
        assumeTrue(
                run("echo -1 >/proc/self/autogroup; cat /proc/self/autogroup").endsWith("nice -1"),
                "skipped: needs Linux, and the right to raise a priority");
        Path bin = Files.createDirectories(directory.resolve("jdk/bin"));
        for (String program : new String[] {"java", "javac"}) {
            Files.writeString(bin.resolve(program), "#!/bin/sh\ncat /proc/self/autogroup\n");
            Files.setPosixFilePermissions(
                    bin.resolve(program), PosixFilePermissions.fromString("rwx------"));
        }
        Files.writeString(directory.resolve("jdk/release"), "JAVA_VERSION=\"25\"\n");
        Files.createFile(directory.resolve("epmesh-cli-0.jar"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"start", "takeover"})
    void peer_inItsOwnSession_getsALargerShare(String command) throws Exception {
        assertThat(run("exec \"$0\" " + command + " --help")).endsWith("nice -10");
    }

    @Test
    void peer_inTheSessionOfAShell_leavesThatUnchanged() throws Exception {
        assertThat(run("\"$0\" start --help; true")).endsWith("nice 0");
    }

    @Test
    void peer_withAPriorityFromItsOperator_keepsIt() throws Exception {
        assertThat(run("exec nice \"$0\" start --help")).endsWith("nice 0");
        assertThat(run("echo 5 >/proc/self/autogroup; exec \"$0\" start --help"))
                .endsWith("nice 5");
    }

    @Test
    void peer_withoutTheRight_startsWithoutAMessage() throws Exception {
        assertThat(run("exec setpriv --bounding-set -sys_nice \"$0\" start --help"))
                .matches("/autogroup-\\d+ nice 0");
    }

    @Test
    void command_inItsOwnSession_getsTheUsualShare() throws Exception {
        assertThat(run("exec \"$0\" version")).endsWith("nice 0");
    }

    /// Runs a script as the leader of a new session, with the launcher as `$0`.
    private String run(String script) throws IOException, InterruptedException {
        ProcessBuilder shell =
                new ProcessBuilder(
                        "sh",
                        "-c",
                        "setsid -w sh -c \"$0\" \"$1\"",
                        script,
                        Checkout.file("bin/epmesh").toString());
        shell.environment().put("JAVA_HOME", directory.resolve("jdk").toString());
        shell.environment().put("EPMESH_APP", directory.toString());
        Process process = shell.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        process.waitFor();
        return output.strip();
    }
}
