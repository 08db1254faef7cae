package io.epmesh.chaos.scenarios.commands;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.Finished;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs `bin/epmesh demo` as an unprivileged user. That user's environment variables point to the
/// host's real epmd, which the demo must leave alone.
@SuppressWarnings("NullAway.Init") // the fields are set before all tests
final class DemoTest {
    /// The tests share h1, because the demo leaves nothing behind. h2 is for the test that changes
    /// the loopback interface.
    private static Hosts hosts;

    private static Host host;

    @BeforeAll
    static void start() throws IOException {
        hosts = Hosts.start(2);
        host = hosts.host(1);
        host.run("epmd", "-daemon").orFail();
    }

    @AfterAll
    static void close() throws IOException {
        if (hosts != null) {
            hosts.close();
        }
    }

    /// The machine is named `h2`, as in the tutorial. That is also the name of one of the demo's
    /// simulated hosts, and must not confuse the demo.
    @Test
    void once_withErlangNextToAnEpmd_showsTheTourAndLeavesNothing(@TempDir Path directory)
            throws IOException {
        Finished demo = Commands.run(demo(host, directory, "hostname h2", "--once")).orFail();

        assertThat(demo.out().lines().map(String::strip).filter(it -> it.matches("p[ao]ng")))
                .containsExactly("pang", "pong", "pong", "pong", "pang", "pong");
        assertThat(demo.out()).containsSubsequence("epmesh cut", "pang", "doctor", "WRONG cut");
        assertThat(demo.out()).containsOnlyOnce("WRONG").containsOnlyOnce("note:");
        assertThat(demo.err()).isEmpty();
        assertThat(host.epmdOf("127.0.0.1").names()).isEmpty();
        checkNothingLeft(directory);
    }

    /// `packaging/test/busybox` checks that the printed command works, by running it before the
    /// demo.
    @Test
    void once_oneLoopbackAddress_printsACommandThatAddsAllFive(@TempDir Path directory)
            throws IOException {
        String asOnMacOs = "ip address del 127.0.0.1/8 dev lo; ip address add 127.0.0.1 dev lo";

        Finished demo = Commands.run(demo(hosts.host(2), directory, asOnMacOs, "--once"));

        assertThat(demo.err())
                .containsPattern("sudo sh -c 'for a in( 127[.0-9]+){5}; do ip address add")
                .doesNotContain("Exception");
        checkNothingLeft(directory);
    }

    @Test
    void withoutErlang_speaksEpmd_andAnotherUserChangesNothing(@TempDir Path directory)
            throws IOException {
        Path out = directory.resolve("out");
        Process demo =
                demo(host, directory, "PATH=$PWD/path", "").redirectOutput(out.toFile()).start();
        eventually().untilAsserted(() -> assertThat(out).content().contains("commands  "));
        assertThat(out)
                .content()
                .containsSubsequence(
                        "no erl",
                        "failed",
                        "add-node c@h4",
                        "connected",
                        "epmesh cut",
                        "failed",
                        "connected\n")
                .doesNotContain("pong");
        String asOtherUser =
                """
                port=$(sed -n 's/.*ERL_EPMD_PORT=\\([0-9]*\\) .*/\\1/p' tmp/*/h1)
                export EPMESH_APP=$PWD/app EPMESH_PEER=127.0.0.1:$port HOME=/nonexistent
                exec setpriv --reuid=65533 --regid=65533 --clear-groups bin/epmesh $0
                """;
        Function<String, Finished> otherUser =
                line ->
                        Commands.run(
                                host.process("sh", "-c", asOtherUser, line)
                                        .directory(directory.toFile()));

        assertThat(otherUser.apply("remove-node c@h4").err()).contains("token");
        assertThat(otherUser.apply("config show").out())
                .containsPattern("stop-on-kill\\W+false")
                .containsPattern("remote-access\\W+false");

        host.signal("TERM", demo);
        eventually().untilAsserted(() -> checkNothingLeft(directory));
    }

    @Test
    void signal_whilePeersStart_leavesNothing(@TempDir Path directory) throws IOException {
        for (String signal : List.of("TERM", "KILL")) {
            Path own = Files.createDirectory(directory.resolve(signal));
            Commands.run("chmod", "a+x", directory.toString()).orFail();
            Path out = directory.resolve(signal + ".out");
            Process demo =
                    demo(host, own, "", "")
                            .redirectErrorStream(true)
                            .redirectOutput(out.toFile())
                            .start();
            eventually().untilAsserted(() -> assertThat(out).content().contains("h3$"));

            host.signal(signal, demo);

            eventually().untilAsserted(() -> checkNothingLeft(own));
            assertThat(out).content().doesNotContain("failed");
        }
    }

    @Test
    void stdoutPipeClosed_leavesNothing(@TempDir Path directory) throws IOException {
        Commands.run(demo(host, directory, "", "| head -n 1"));

        checkNothingLeft(directory);
    }

    @Test
    void step_fails_exitsWithOneAndSaysWhy(@TempDir Path directory) throws IOException {
        String brokenErl = "echo 'echo no version; exit 9' >path/erl; chmod 755 path/erl;";

        Finished demo = Commands.run(demo(host, directory, brokenErl + "PATH=$PWD/path", ""));

        assertThat(demo.exit()).isEqualTo(1);
        assertThat(demo.err()).contains("erl does not start", "no version");
        checkNothingLeft(directory);
    }

    /// Prepares the demo to run as `nobody`. That user may be unable to read the source tree, and
    /// so gets a copy of the program.
    private static ProcessBuilder demo(Host host, Path directory, String setup, String options) {
        String script =
                """
                hostname a
                mkdir home tmp path
                cp -RL "$0/bin" bin
                root=$0 && . bin/build-lib/build.sh && build_copy "$1" app
                for it in sh env sed locale perl rm sleep; do ln -s "$(command -v $it)" path; done
                chmod -R a+rX .
                chown 65534 home tmp
                setpriv=$(command -v setpriv)
                export HOME=$PWD/home TMPDIR=$PWD/tmp EPMESH_APP=$PWD/app
                export EPMESH_PEER=127.0.0.1 ERL_EPMD_PORT=4369 ERL_AFLAGS='-sname mine'
                %s
                exec "$setpriv" --reuid=65534 --regid=65534 --clear-groups bin/epmesh demo %s
                """
                        .formatted(setup, options);
        return Peer.withApp(host.process("sh", "-ec", script, "" + Peer.ROOT, "" + Peer.APP))
                .directory(directory.toFile());
    }

    /// Asserts that the demo left no files or processes. Its processes are recognized by the
    /// `TMPDIR` that they inherited.
    private static void checkNothingLeft(Path directory) {
        String find = "grep -lsF \"TMPDIR=$0/tmp\" /proc/[0-9]*/environ";
        assertThat(Commands.run("sh", "-c", find, directory.toString()).out()).isEmpty();
        assertThat(directory.resolve("tmp")).isEmptyDirectory();
        assertThat(directory.resolve("home")).isEmptyDirectory();
    }
}
