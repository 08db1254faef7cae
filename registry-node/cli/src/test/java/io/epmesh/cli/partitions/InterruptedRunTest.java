package io.epmesh.cli.partitions;

import static io.epmesh.base.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// SIGTERM to `bin/verify` must also end the peers and nodes that its tests have started.
@Tag("integration")
@EnabledOnOs(OS.LINUX)
final class InterruptedRunTest {
    @TempDir private Path directory;

    @Test
    void term_endsEveryProcessOfTheRun() throws Exception {
        Process run =
                run(
                        """
                        sleeper='echo $$ >>pids; exec sleep 600'
                        setsid -f sh -c "$sleeper"
                        env -i sh -c "$sleeper" &
                        sh -c "trap '' TERM; $sleeper" &
                        sh -c 'echo $$ >>pids; kill -STOP $$' &
                        sh -c "$sleeper"
                        """);
        Path pids = directory.resolve("pids");
        await().until(() -> Files.exists(pids) && Files.readAllLines(pids).size() == 5);
        List<String> started = Files.readAllLines(pids);
        assertThat(started).allMatch(InterruptedRunTest::isRunning);

        run.destroy();

        await().until(() -> !run.isAlive());
        assertThat(run.exitValue()).isEqualTo(143);
        assertThat(started).noneMatch(InterruptedRunTest::isRunning);
    }

    @Test
    void command_keepsItsExitCode_andItsTestsCanBeInterrupted() throws Exception {
        Process run = run("sh -c 'kill -INT $$'; return $(($? - 100))\n");

        await().until(() -> !run.isAlive());
        assertThat(run.exitValue()).isEqualTo(30);
    }

    private Process run(String work) throws IOException {
        String script =
                ". \"$0\"; docker_sweep() { :; }; work() {\n" + work + "}; processes_run work";
        String library = Checkout.file("bin/test-lib/processes.sh").toString();
        // The caller of this test may ignore SIGINT, as a shell's background job does.
        return new ProcessBuilder("env", "--default-signal=INT", "bash", "-c", script, library)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
    }

    /// Whether the process exists and is not a zombie. A killed process stays a zombie until its
    /// new parent reaps it.
    private static boolean isRunning(String pid) {
        try {
            return !Files.readString(Path.of("/proc", pid, "stat")).contains(") Z ");
        } catch (NoSuchFileException gone) {
            return false;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
