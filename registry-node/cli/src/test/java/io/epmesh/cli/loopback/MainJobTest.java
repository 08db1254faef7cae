package io.epmesh.cli.loopback;

import static io.epmesh.base.Waits.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.cli.loopback.Machine.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// What epmesh is for, from end to end: real peers and real Erlang nodes on loopback. It needs no
/// root, so the tag `main-job` makes `bin/verify` run it with the unit tests.
@Tag("integration")
@Tag("main-job")
final class MainJobTest {
    /// Prints the value of each expression on standard input after its number.
    private static final String SHELL =
            """
            (fun Shell(Number, Value) ->
                io:format("~n=~b=~w=~n", [Number, Value]),
                case io:parse_erl_exprs("") of
                    {ok, Exprs, _} -> Shell(Number + 1, element(2, erl_eval:exprs(Exprs, [])));
                    _ -> halt()
                end
            end)(0, started).
            """
                    .replace('\n', ' ');

    private static final String LISTEN_PORT =
            "hd([P || S <- erlang:ports(), {ok, {_, P}} <- [inet:sockname(S)]])";

    private final String cookie = UUID.randomUUID().toString();

    @Test
    void mapping_addedOnOnePeer_isUsedThroughOthers_andOutlivesThem(@TempDir Path home)
            throws IOException {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(":", -1))
                        .anyMatch(it -> Files.isExecutable(Path.of(it, "erl"))),
                "needs Erlang");
        assumeTrue(Files.isDirectory(Machine.APP), "needs the jars: run bin/verify or mvn verify");
        try (Machine machine = new Machine(home)) {
            machine.run("epmesh keys new key.pem");
            Peer h1 = Peer.start(machine, "h1", "");
            Peer h2 = Peer.start(machine, "h2", h1.join());
            Peer h3 = Peer.start(machine, "h3", h1.join());
            Node c = new Node(machine, "", "c@h9 -erl_epmd_port 0");
            // A node without the client reaches h9 through a loopback alias, which only Linux has
            // by default.
            Node ordinary =
                    new Node(
                            machine,
                            h2.env(OS.LINUX.isCurrentOs() ? "--forward" : "--client"),
                            "a@h2");
            Node withClient = new Node(machine, h3.env("--client"), "b@h3");
            h1.awaitNames("a@h2", "b@h3");
            assertThat(withClient.eval("net_adm:ping(c@h9)")).isEqualTo("pang");

            h1.epmesh("add-node c@h9 127.0.0.1:" + c.eval(LISTEN_PORT));
            ordinary.awaitNewConnection("c@h9");
            withClient.awaitNewConnection("c@h9");
            assertThat(c.eval("lists:sort(nodes())")).isEqualTo("[a@h2,b@h3]");

            h1.program().kill();
            ordinary.awaitNewConnection("c@h9");
            withClient.awaitNewConnection("c@h9");

            h2.program().kill();
            h3.program().kill();
            Peer alone = Peer.start(machine, "h1", "");
            new Node(machine, alone.env("--client"), "d@h1").awaitNewConnection("c@h9");

            Peer second = Peer.start(machine, "h2", alone.join());
            second.awaitNames("c@h9", "d@h1");
            second.epmesh("remove-node c@h9");
            await().until(() -> !alone.epmesh("names").contains("c@h9"));
            Node late = new Node(machine, alone.env("--client"), "e@h1");
            assertThat(late.eval("net_adm:ping(c@h9)")).isEqualTo("pang");
        }
    }

    /// A peer on free ports, whose data directory has its host's name.
    private record Peer(Machine machine, Program program, String name, String port) {
        static Peer start(Machine machine, String name, String flags) throws IOException {
            Program program =
                    machine.start(
                            """
                            exec epmesh start --host-name %1$s --data-dir %1$s --key-file key.pem \
                            --epmd-allow 127.0.0.0/8 --epmd-port 0 --http off --dns 127.0.0.1:0 \
                            --gossip-address 127.0.0.1 --gossip-port 0 %2$s
                            """
                                    .formatted(name, flags));
            MatchResult up = program.awaitOutput("is up: epmd port (\\d+),");
            return new Peer(machine, program, name, up.group(1));
        }

        /// The flag with which another peer joins this one.
        String join() throws IOException {
            String address = "(?s).* " + name + " .*?(127\\.0\\.0\\.1:[1-9]\\d*).*";
            return "--join "
                    + await().until(() -> epmesh("peers"), it -> it.matches(address))
                            .replaceFirst(address, "$1");
        }

        /// The line that prepares a shell for a node of this host.
        String env(String flags) {
            return "eval \"$(%s)\"".formatted(command("env " + flags));
        }

        String epmesh(String arguments) throws IOException {
            return machine.run(command(arguments));
        }

        void awaitNames(String... names) {
            await().untilAsserted(() -> assertThat(epmesh("names")).contains(names));
        }

        private String command(String arguments) {
            return "EPMESH_EPMD_PORT=%s epmesh %s".formatted(port, arguments);
        }
    }

    /// A real node, which starts no epmd.
    private final class Node {
        private final Program program;
        private int evaluations;

        Node(Machine machine, String preparation, String nameAndFlags) throws IOException {
            program =
                    machine.start(
                            """
                            %s
                            exec erl -sname %s -setcookie %s -start_epmd false -connect_all false \
                            -kernel inet_dist_use_interface '{127,0,0,1}' -noshell -eval '%s'
                            """
                                    .formatted(preparation, nameAndFlags, cookie, SHELL));
            var _ = program.awaitOutput("=0=started=");
        }

        String eval(String expression) throws IOException {
            var input = program.process().outputWriter(UTF_8);
            input.write(expression + ".\n");
            input.flush();
            return program.awaitOutput("\n=" + ++evaluations + "=(.*)=\r?\n").group(1);
        }

        /// Erlang reads new host names only every few seconds, so the first pings may fail.
        void awaitNewConnection(String node) {
            String ping = "disconnect_node(%1$s), net_adm:ping(%1$s)".formatted(node);
            await().untilAsserted(() -> assertThat(eval(ping)).isEqualTo("pong"));
        }
    }
}
