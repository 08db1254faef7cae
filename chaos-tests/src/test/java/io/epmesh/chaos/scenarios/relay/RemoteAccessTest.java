package io.epmesh.chaos.scenarios.relay;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static io.epmesh.chaos.hosts.Timing.promised;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.ErlangClient;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Finished;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.LongRun;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Timed;
import io.epmesh.chaos.hosts.Timing;
import io.epmesh.chaos.programs.SshForward;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A laptop reaches the nodes of h2 and h3 with `EPMESH_VIA`, through `ssh -L` to h1. It reaches no
/// port of the mesh but the one of `sshd`. Only h3 has a relay, for the mesh host.
final class RemoteAccessTest {
    private static final Path NEWEST = Peer.ROOT.resolve("target/otp/newest/bin");
    private static final String CLIENT = "-dist_listen false -epmd_module epmesh_epmd";
    private static final String CANNOT_REACH =
            "epmesh: cannot reach %s through EPMESH_VIA=" + SshForward.VIA + ": %s";

    @TempDir private static Path files;
    private static Path client;
    private static Hosts hosts;
    private static Host gateway;
    private static Host laptop;
    private static SshForward forward;
    private static Process ssh;
    private static String byAddress;
    private static int laptops;

    @BeforeAll
    static void start() throws Exception {
        SshForward.assumePossible();
        hosts = Hosts.start(4);
        gateway = hosts.host(1);
        laptop = hosts.host(4);
        List<Host> mesh = hosts.all().subList(0, 3);
        mesh.subList(1, 3).forEach(host -> host.dropFrom(laptop));
        Stream.of(4369, 4370).forEach(port -> gateway.dropPortFrom(laptop, port));

        Path key = files.resolve("mesh.pem");
        gateway.epmesh("keys", "new", key.toString()).orFail();
        List<Peer> peers =
                List.of(
                        Peer.withKey(gateway, key, mesh),
                        Peer.withKey(
                                hosts.host(2),
                                key,
                                mesh,
                                "remote-access = false",
                                "mesh-read-allow = local"),
                        Peer.withKey(
                                hosts.host(3),
                                key,
                                mesh,
                                "mesh-host = mesh",
                                "mesh-read-allow = peers"));
        client = ErlangClient.install(files.resolve("lib"));
        Files.setPosixFilePermissions(files, PosixFilePermissions.fromString("rwx--x--x"));
        forward =
                SshForward.serve(
                        hosts, laptop, gateway, Files.createDirectory(files.resolve("ssh")));
        ssh = forward.open();
        peers.forEach(Peer::awaitEpmd);

        byAddress = "long@" + hosts.host(3).address();
        ErlangNode.start(hosts.host(2), "a", 5001);
        ErlangNode.start(hosts.host(3), "b", 5002);
        ErlangNode.start(hosts.host(3), byAddress, 5003);
        ErlangNode.start(
                hosts.host(3), "x@mesh", 5004, "-kernel", "inet_dist_use_interface", "{127,0,0,1}");
        awaitKnown("a@h2", "b@h3", byAddress, "x@mesh");
    }

    @AfterAll
    static void stop() throws IOException {
        if (hosts != null) {
            hosts.keepLogs("RemoteAccessTest");
            hosts.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"system", "newest"})
    void rpc_of100Megabytes_goesToNodesOfTwoHostsAndBack(String otp) throws Exception {
        try (ErlangNode me = onLaptop(otp, "laptop")) {
            assertThat(
                            me.eval(
                                    "B = binary:copy(rand:bytes(1000), 100000),"
                                            + " [rpc:call(N, erlang, hd, [[B]]) =:= B"
                                            + " || N <- [a@h2, b@h3]]."))
                    .isEqualTo("[true,true]");
            assertThat(gateway.epmesh("cables").orFail().out())
                    .containsPattern("h1 +%s +a@h2 ".formatted(me.fullName()))
                    .containsPattern("h1 +%s +b@h3 ".formatted(me.fullName()));
        }
        eventually()
                .untilAsserted(
                        () -> assertThat(gateway.epmesh("cables").out()).doesNotContain("a@h2"));
    }

    @ParameterizedTest
    @CsvSource({"system, erl", "newest, erl", "newest, iex"})
    void remoteShell_runsOnTheNode(String otp, String shell) throws Exception {
        String flags =
                "-pa %s -start_epmd false %s %s".formatted(client, CLIENT, ErlangNode.SETUP_TIME);
        String command =
                shell.equals("erl")
                        ? "erl -name shell@127.0.0.1 -setcookie chaos %s -remsh %s"
                                .formatted(flags, byAddress)
                        : "iex --sname shell --cookie chaos --erl '%s' --remsh ex@h2"
                                .formatted(flags);
        if (shell.equals("iex")) {
            startElixirNode();
        }
        Path screen = files.resolve(otp + shell + ".screen");
        Process terminal =
                laptop.process(withVia(otp, "TERM=xterm", "script", "-qec", command, "/dev/null"))
                        .redirectErrorStream(true)
                        .redirectOutput(screen.toFile())
                        .start();
        try {
            eventually().untilAsserted(() -> assertThat(screen).content().contains(")1>"));
            String line =
                    shell.equals("erl")
                            ? "io:format(\"on ~s~n\", [node()]).\n"
                            : "IO.puts(\"on #{node()}\")\n";
            terminal.outputWriter().append(line).flush();
            String node = shell.equals("erl") ? byAddress : "ex@h2";
            eventually().untilAsserted(() -> assertThat(screen).content().contains("on " + node));
        } finally {
            terminal.descendants().forEach(ProcessHandle::destroyForcibly);
            laptop.kill(terminal);
        }
    }

    @Test
    void laptop_listsTheMeshAndReachesEveryKindOfName_butRegistersNothing() throws Exception {
        ErlangNode.start(hosts.host(2), "m@nowhere", 5005, "-erl_epmd_port", "5005");
        gateway.epmesh("add-node", "m@nowhere", hosts.host(2).address() + ":5005").orFail();

        // Unlike the other laptop nodes, this node listens, so Erlang tries to register it.
        try (ErlangNode me =
                ErlangNode.launchWith(
                        erl("system"), laptop, "listens", 5000, "-epmd_module", "epmesh_epmd")) {
            me.awaitStart();
            assertThat(me.eval("[N || #{node := N} <- epmesh:names()]."))
                    .contains("a@h2", "b@h3", "x@mesh")
                    .doesNotContain("listens");
            assertThat(me.eval("[net_kernel:hidden_connect_node(N) || N <- [x@mesh, m@nowhere]]."))
                    .isEqualTo("[true,true]");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"system", "newest"})
    @Timed
    void laptop_afterARedeploymentAndANewForward_connectsAgain(String otp) throws Exception {
        try (ErlangNode me = onLaptop(otp, "laptop")) {
            for (int port : List.of(5010, 5011)) {
                try (ErlangNode _ = ErlangNode.start(hosts.host(2), "app", port)) {
                    eventually().untilAsserted(() -> assertThat(me.reaches("app@h2")).isTrue());
                }
            }
            assertThat(me.reaches("a@h2")).isTrue();

            laptop.kill(ssh);
            try {
                // The node must notice the closed tunnel well before `net_ticktime` would expire.
                promised(Duration.ofSeconds(20))
                        .untilAsserted(() -> assertThat(me.eval("nodes(hidden).")).isEqualTo("[]"));
                assertThat(ping("a@h2").err())
                        .contains(CANNOT_REACH.formatted("a@h2", "nothing answers there."));
            } finally {
                ssh = forward.open();
            }
            assertThat(me.reaches("a@h2")).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"system", "newest"})
    void nodeWithTls_isReachedWithACertificate(String otp) throws Exception {
        assumeTrue(
                Commands.run("erl", "-noinput", "-eval", "ssl:module_info(), halt().").exit() == 0,
                "needs Erlang's ssl (Debian: apt-get install erlang-ssl)");
        String address = hosts.host(2).address();
        String[] tls = tlsFlags(otp, address);
        String node = "tls" + otp + "@" + address;

        try (ErlangNode _ = ErlangNode.start(hosts.host(2), node, 5020, tls);
                ErlangNode me = onLaptop(otp, "127.0.0.1", tls)) {
            eventually().untilAsserted(() -> assertThat(me.reaches(node)).isTrue());
        }
    }

    @Test
    void ping_thatFails_saysWhyInOneLine() {
        gateway.epmesh("add-node", "gone@h2", "5099").orFail();

        assertThat(ping("nobody@h2", "gone@h2").err().lines())
                .containsExactly(
                        CANNOT_REACH.formatted(
                                "nobody@h2",
                                "the mesh has no such node. List its nodes with 'epmesh names' or"
                                        + " epmesh:names()."),
                        CANNOT_REACH.formatted(
                                "gone@h2",
                                "the peer cannot connect to the node's port. Run 'epmesh doctor"
                                        + " gone@h2' on the peer's host."));
    }

    @Test
    void peer_connectsOnlyForLoopback_andNotIfSwitchedOff() {
        assertThat(ping(gateway, gateway.address() + ":4369", "a@h2").err())
                .contains("not allowed from " + gateway.address() + ", only from loopback.");
        assertThat(ping(hosts.host(2), "127.0.0.1:4369", "a@h2").err())
                .contains("not allowed: this peer has remote-access = false.");
    }

    @Test
    void meshReadAllow_peers_givesOtherHostsOnlyPlainEpmdAnswers() {
        Host closed = hosts.host(3);
        closed.dropNothing();
        try {
            Finished names = namesOfH3(laptop);

            assertThat(names.exit()).isNotZero();
            assertThat(names.err()).contains(laptop.address(), "mesh-read-allow");
            assertThat(
                            laptop.run(
                                            "env",
                                            "EPMESH_PEER=h3",
                                            "erl",
                                            "-noinput",
                                            "-pa",
                                            client.toString(),
                                            "-eval",
                                            "epmesh_epmd:start(), io:format(\"~0p\", [epmesh:names()]), halt().")
                                    .out())
                    .startsWith("{error,{not_allowed,");
            assertThat(laptop.epmdOf(closed.address()).lookup("a@h2")).isEmpty();
            assertThat(laptop.epmdOf(closed.address()).lookup("b")).hasValue(5002);
            assertThat(namesOfH3(gateway).orFail().out()).contains("a@h2");
        } finally {
            closed.dropFrom(laptop);
        }
    }

    @Test
    void meshReadAllow_local_hidesFullNamesFromPeersToo() {
        assertThat(gateway.epmdOf(hosts.host(3).address()).lookup("b@h3")).hasValue(5002);
        assertThat(gateway.epmdOf(hosts.host(2).address()).lookup("a@h2")).isEmpty();
        assertThat(gateway.epmdOf(hosts.host(2).address()).lookup("a")).hasValue(5001);
    }

    private static Finished namesOfH3(Host host) {
        ProcessBuilder names = Peer.withApp(host.process(Peer.commandLine("names")));
        names.environment().put("EPMESH_PEER", "h3");
        return Commands.run(names);
    }

    private static void awaitKnown(String... nodes) {
        eventually()
                .untilAsserted(() ->
                        assertThat(gateway.api("names?scope=mesh").findParents("node"))
                                .extracting(it -> it.path("node").asString())
                                .contains(nodes));
    }

    private static void startElixirNode() throws IOException {
        String elixir = "elixir --sname ex --cookie chaos --no-halt";
        Process _ =
                hosts.host(2)
                        .process("env", path("newest"), "sh", "-c", elixir)
                        .redirectErrorStream(true)
                        .redirectOutput(files.resolve("elixir.log").toFile())
                        .start();
        awaitKnown("ex@h2");
    }

    /// Makes an authority, and one certificate for both ends.
    private static String[] tlsFlags(String name, String address) throws IOException {
        Path directory = Files.createDirectory(files.resolve("tls-" + name));
        String script =
                """
                new='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
                $new -keyout ca.key -out ca.pem -subj /CN=authority
                $new -keyout key.pem -out cert.pem -subj /CN=node -CA ca.pem -CAkey ca.key \\
                    -addext basicConstraints=CA:false -addext subjectAltName=DNS:$1,IP:$1
                both="{certfile, \\"$PWD/cert.pem\\"}, {keyfile, \\"$PWD/key.pem\\"},
                    {cacertfile, \\"$PWD/ca.pem\\"}, {verify, verify_peer}"
                echo "[{server, [{fail_if_no_peer_cert, true}, $both]}, {client, [$both]}]." >options
                """;
        Commands.run(
                        new ProcessBuilder("sh", "-ec", script, "sh", address)
                                .directory(directory.toFile()))
                .orFail();
        return new String[] {
            "-proto_dist", "inet_tls", "-ssl_dist_optfile", directory + "/options"
        };
    }

    private static ErlangNode onLaptop(String otp, String hostPart, String... more)
            throws Exception {
        String[] flags =
                Stream.concat(Stream.of(CLIENT.split(" ")), Stream.of(more)).toArray(String[]::new);
        String name = "me%d@%s".formatted(++laptops, hostPart);
        ErlangNode node = ErlangNode.launchWith(erl(otp), laptop, name, 0, flags);
        node.awaitStart();
        return node;
    }

    private static Finished ping(String... nodes) {
        return ping(laptop, SshForward.VIA, nodes);
    }

    private static Finished ping(Host host, String via, String... nodes) {
        String command =
                "env EPMESH_VIA=%s erl -noinput -sname pings -start_epmd false -pa %s %s -eval"
                                .formatted(via, client, CLIENT + " " + ErlangNode.SETUP_TIME)
                        + " [pang=net_adm:ping(N)||N<-[%s]],halt()."
                                .formatted(String.join(",", nodes));
        return host.run(command.split(" ", -1)).orFail();
    }

    private static List<String> erl(String otp) {
        return List.of(withVia(otp, "erl", "-pa", client.toString()));
    }

    private static String[] withVia(String otp, String... command) {
        return Stream.concat(
                        Stream.of("env", "EPMESH_VIA=" + SshForward.VIA, path(otp)),
                        Stream.of(command))
                .toArray(String[]::new);
    }

    /// @param otp `system` or `newest`
    private static String path(String otp) {
        if (otp.equals("system")) {
            return "PATH=" + System.getenv("PATH");
        }
        assumeTrue(LongRun.IS_ON || Timing.DECIDES, "runs with bin/verify --long");
        assumeTrue(
                Files.isExecutable(NEWEST.resolve("erl")),
                "needs the Erlang that bin/verify --all fetches");
        return "PATH=" + NEWEST + ":" + System.getenv("PATH");
    }
}
