package io.epmesh.cli.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.base.Checkout;
import io.epmesh.base.Waits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests `epmesh run` in the layout of an installed package, and the examples of
/// `docs/test-suites.md`.
@Tag("integration")
@Timeout(600)
final class RunCommandTest {
    private static final Path ROOT = Checkout.ROOT;

    /// Shared, so that the client is compiled once.
    @TempDir private static Path installed;

    @TempDir private Path directory;

    /// The runtime is a script that runs this test's classes in place of the jar.
    @BeforeEach
    void install() throws Exception {
        assumeTrue(has("setsid") && has("erlc"), "needs Linux and Erlang");
        shell(
                """
                mkdir "$TMPDIR"; cd "$PACKAGE"; [ ! -d bin ] || exit 0
                mkdir -p bin lib/runtime/bin
                cp "$ROOT/bin/epmesh" bin
                cp "$ROOT"/bin/lib/launch.sh "$ROOT"/bin/lib/*.options lib
                cat >lib/runtime/bin/java <<'END'
                #!/bin/bash
                while [ "$1" != -jar ]; do options+=("$1"); shift; done
                exec "$JAVA_HOME/bin/java" --enable-native-access=ALL-UNNAMED "${options[@]}" \\
                    io.epmesh.cli.Epmesh "${@:3}"
                END
                chmod +x bin/epmesh lib/runtime/bin/java
                "$ROOT/erlang-client/compile" lib/erlang
                """);
    }

    @Test
    void command_keepsItsArgumentsInputAndEnvironment() throws Exception {
        String output =
                shell(
                        """
                        umask 002; export LANG=POSIX ERL_AFLAGS=-hidden EPMESH_JOIN=:bad:
                        echo input | epmesh run --keep-guard -- \\
                            sh -c 'cat; umask; echo "$LANG $ERL_AFLAGS" "$@"; exit 7' - --help '$(a  b)' ||
                            echo $?
                        ls "$TMPDIR"
                        """);
        assertThat(output).isEqualTo("input\n0002\nPOSIX -hidden --help $(a  b)\n7\n");
    }

    @Test
    void command_keepsVariablesWithCommonNames() throws Exception {
        assertThat(shell("root=a self=b epmesh run --keep-guard -- printenv root self"))
                .isEqualTo("a\nb\n");
    }

    @Test
    void envClient_makesAPlainNodeLoadTheClientOfThePackage() throws Exception {
        String output =
                shell(
                        """
                        export EPMESH_EPMD_PORT=1 EPMESH_DNS=off; eval "$(epmesh env --client)"
                        erl -noinput -eval 'io:put_chars(code:which(net_kernel:epmd_module())), halt().'
                        """);
        assertThat(output).endsWith("/lib/erlang/epmesh/ebin/epmesh_epmd.beam");
    }

    @Test
    void doctor_findsThePeer() throws Exception {
        assertThat(shell("epmesh run -- epmesh doctor || true"))
                .contains("a peer answers on port")
                .doesNotContain("WRONG configuration", "port 0");
    }

    /// Two network namespaces act as hosts. The remote host is given the relay's port for the node,
    /// and must still be refused.
    @Test
    void relay_admitsOnlyThisHost() throws Exception {
        assumeTrue(
                shell("unshare -rn ip link add type veth || echo no").isEmpty(),
                "needs network namespaces");
        String output =
                shell(
                        """
                        cat >ping <<'END'
                        erl -name "b$$@10.0.0.2" -dist_listen false -erl_epmd_port "$1" -noinput \\
                            -eval "io:write(net_adm:ping('a@10.0.0.1')), halt()."
                        END
                        cat >hosts <<'END'
                        erl -name a@10.0.0.1 -noinput -eval '
                            {port, Port, _} = erl_epmd:port_please("a", {10, 0, 0, 1}),
                            file:write_file("port", integer_to_list(Port))' &
                        port=$(cat port)
                        sh ping "$port"
                        unshare -n sh -ec "ip link add there type veth peer name here netns $$
                            ip address add 10.0.0.2/24 dev there; ip link set there up
                            nsenter -n -t $$ ip link set here up
                            nsenter -n -t $$ ip route add 10.0.0.2 dev here
                            sh ping $port"
                        END
                        mkfifo port
                        unshare -rn sh -ec 'ip link set lo up; ip address add 10.0.0.1 dev lo
                            epmesh run -- sh -e hosts' 2>errors
                        cat errors
                        """);
        assertThat(output).startsWith("pongpang").contains("refused a connection from 10.0.0.2");
    }

    @Test
    void failure_listsTheCuts() throws Exception {
        assertThat(shell("! epmesh run --dashboard -- epmesh cut 'a@*' '*' >/dev/null"))
                .contains("--keep-guard", "http://127.0.0.1:", "cuts in force")
                .containsPattern("a@\\* +stall");
    }

    @Test
    void badUsage_runsNothing() throws Exception {
        assertThat(shell("epmesh run --net-ticktime 0 -- echo ran || echo $?; ls \"$TMPDIR\""))
                .startsWith("epmesh: --net-ticktime: '0'")
                .endsWith("--help'\n2\n");
    }

    /// `cat` ends only when all processes have closed the pipe: command, detached child and peer.
    @ParameterizedTest
    @ValueSource(strings = {"TERM", "KILL"})
    @Timeout(120) // shorter than the child's own timeout of 200 s
    void signal_reachesTheCommand_andNothingStays(String signal) throws Exception {
        String output =
                shell(
                        """
                        epmesh run -- sh -c 'trap "echo trapped; exit" TERM
                            setsid timeout 200 tail -f /dev/null & kill -%s $PPID; wait' 2>&1 | cat
                        echo "left: $(ls "$TMPDIR")."
                        """
                                .formatted(signal));
        assertThat(output).endsWith("left: .\n");
        assertThat(output.contains("trapped")).isEqualTo(signal.equals("TERM"));
    }

    /// `setsid` detaches from the terminal. Perl restores SIGINT, which is ignored if the tests run
    /// as a background job.
    @ParameterizedTest
    @CsvSource({"perl, INT", "'', TERM"})
    void interrupt_withoutGnuEnv_reachesTheCommand(String tool, String signal) throws Exception {
        assumeTrue(has("perl"), "needs Perl");
        String script =
                """
                mkdir path
                for it in cat mkfifo mktemp rm setsid sh sleep %s; do ln -s "$(command -v $it)" path; done
                perl -e '$SIG{INT} = "DEFAULT"; exec @ARGV' env PATH="$PWD/path:$PACKAGE/bin" \\
                    setsid -w epmesh run --keep-guard -- sh -c '
                        trap "echo INT; exit 0" INT; trap "echo TERM; exit 0" TERM
                        kill -INT $PPID; for second in $0; do sleep 1; done' "$(seq 120)"
                """
                        .formatted(tool);
        assertThat(shell(script)).endsWith(signal + "\n");
    }

    /// Runs a copy of the example, with timeouts that are long enough for a busy machine.
    @Test
    void exUnitExample_byTheStepsOfTheCiJob_passes() throws Exception {
        assumeTrue(has("mix") && has("curl"), "needs Elixir and curl");
        String steps =
                Files.readAllLines(ROOT.resolve("examples/ci/partitions.yml")).stream()
                        .filter(it -> it.contains("- run: "))
                        .map(it -> it.replace("- run: ", ""))
                        .collect(Collectors.joining("\n"));
        String prepare =
                """
                tar -czf package.tgz -C "$PACKAGE" .; PACKAGE_URL=file://$PWD/package.tgz
                cp -R "$ROOT/examples/exunit" .; cd exunit
                sed -i 's/ExUnit.start()/ExUnit.start(timeout: :infinity)/; s/10_000/120_000/
                  s/, 1000)/, 12_000)/; s/name: :peer/wait_boot: 120_000, &/' test/*
                sed s/PartitionTest/CopiedTest/ test/partition_test.exs >test/copied_test.exs
                """;
        assertThat(shell(prepare + steps))
                .contains("3 tests, 0 failures")
                .doesNotContain("excluded");
        assertThat(shell("cd exunit; mix test --warnings-as-errors")).contains("3 excluded");
    }

    /// Runs only the example's `slow_network` group, which works with a long `net_ticktime` and so
    /// tolerates a busy machine.
    @Test
    void commonTestExample_slowsALink() throws Exception {
        assumeTrue(has("rebar3"), "needs rebar3");
        String output =
                shell(
                        """
                        cp -R "$ROOT/examples/common_test" .; cd common_test
                        sed -i 's/name => Name/wait_boot => 120000, &/' test/*.erl
                        epmesh run --net-ticktime 480 -- \\
                          rebar3 ct --suite test/partition_SUITE --group slow_network
                        """);

        assertThat(output).contains("All 1 tests passed");
    }

    /// Needs an idle machine: a node that stalls for the tick time of 4 s loses its connections
    /// without any cut.
    @Tag("timing")
    @Test
    void commonTestExample_passes() throws Exception {
        assumeTrue(has("rebar3"), "needs rebar3");
        String output =
                shell(
                        """
                        cp -R "$ROOT/examples/common_test" .; cd common_test
                        epmesh run --net-ticktime 4 -- rebar3 ct
                        """);
        assertThat(output).contains("All 2 tests passed");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "exunit/test/test_helper.exs",
                "exunit/test/partition_test.exs",
                "common_test/rebar.config"
            })
    void page_printsTheExample(String file) throws Exception {
        assertThat(Files.readString(ROOT.resolve("docs/test-suites.md")))
                .contains(Files.readString(ROOT.resolve("examples").resolve(file)).strip());
    }

    private boolean has(String program) throws Exception {
        return !shell("command -v " + program + " || true").isEmpty();
    }

    /// Runs a script that must succeed, and returns its output and errors.
    private String shell(String script) throws Exception {
        Path output = directory.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder("sh", "-ec", script)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile());
        builder.environment()
                .putAll(
                        Map.of(
                                "ROOT", ROOT.toString(),
                                "PACKAGE", installed.toString(),
                                "HOME", directory.toString(),
                                "TMPDIR", directory.resolve("t m p").toString(),
                                "PATH", installed.resolve("bin") + ":" + System.getenv("PATH"),
                                "JAVA_HOME", System.getProperty("java.home"),
                                "CLASSPATH", System.getProperty("java.class.path")));
        builder.environment().put("EPMESH_JAVA_OPTIONS", Waits.LONG_TIMEOUTS_OPTION);
        builder.environment()
                .merge(
                        "ERL_ZFLAGS",
                        " -epmesh times [{all,%d}]".formatted(Waits.HANG_MILLIS),
                        String::concat);
        builder.environment().merge("ERL_ZFLAGS", " -kernel net_setuptime 120", String::concat);
        int exitCode = builder.start().waitFor();
        assertThat(exitCode).as(Files.readString(output)).isZero();
        return Files.readString(output);
    }
}
