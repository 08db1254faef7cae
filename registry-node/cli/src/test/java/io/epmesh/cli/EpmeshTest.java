package io.epmesh.cli;

import static io.epmesh.base.Waits.HANG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.addon.relay.FakeRelayMesh;
import io.epmesh.addon.relay.api.CableSamples;
import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.api.Samples;
import io.epmesh.api.Tokens;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.Operator;
import io.epmesh.api.config.Setting;
import io.epmesh.api.config.SoftwareVersion;
import io.epmesh.api.session.Welcome;
import io.epmesh.base.TestPorts;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Timings;
import io.epmesh.core.session.SessionServer;
import io.epmesh.gossip.WriteOutcome;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EpmeshTest {
    private final FakeRelayMesh mesh = new FakeRelayMesh();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Map<String, String> environment = new HashMap<>();
    private final List<Configuration> started = new ArrayList<>();
    private SessionServer server;

    @TempDir private Path directory;

    @BeforeEach
    void start() {
        server = new SessionServer(mesh, List.of(new Setting("http", "off", "flag --http")));
        environment.put("EPMESH_PEER", "127.0.0.1:" + server.port());
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void names_table_isAligned() {
        assertThat(run("names")).isZero();
        assertThat(out())
                .isEqualTo(
                        """
                        NODE  ADDRESS             TYPE    SOURCE   STATE  SINCE                 REMARKS
                        a@h1  10.0.0.1:40001      normal  live     up     2025-11-20T11:13:08Z
                        b@h2  [2001:db8::2]:8002  hidden  mapping         1970-01-01T00:00:00Z  host assumed, loses a conflict
                        """);
    }

    @Test
    void names_matchAndScope_filterTheList() {
        assertThat(run("names", "--match", "b*", "--format", "json")).isZero();
        assertThat(out()).startsWith("{\"names\":[{\"node\":\"b@h2\"").endsWith("}]}\n");
        assertThat(run("names", "--scope=local")).isZero();
        assertThat(out()).contains("a@h1").doesNotContain("b@h2");
        assertThat(run("names", "--match=zzz")).isZero();
        assertThat(out()).isEqualTo("NODE  ADDRESS  TYPE  SOURCE  STATE  SINCE  REMARKS\n");
    }

    @Test
    void lookup_knownOrUnknownNode_exitsWith0Or1() {
        assertThat(run("lookup", "a@h1", "--format=json")).isZero();
        assertThat(out()).startsWith("{\"node\":\"a@h1\"").endsWith("}\n");
        assertThat(run("lookup", "a")).isZero();
        assertThat(run("lookup", "c@h1")).isEqualTo(1);
        assertThat(err()).isEqualTo("epmesh: node c@h1 not found\n");
    }

    @Test
    void peersAndMappings_bothFormats() {
        assertThat(run("peers")).isZero();
        assertThat(out())
                .contains("00112233  h1    up")
                .contains("ffeeddcc  ?     orphaned")
                .contains("(this peer)")
                .contains("never");
        assertThat(run("peers", "--format=json")).isZero();
        assertThat(out()).startsWith("{\"peers\":[{\"id\":\"0011");
        assertThat(run("mappings")).isZero();
        assertThat(out())
                .contains("b@h2  10.0.0.2:8002  db.test   h1  2025-11-20T11:13:08Z  10.0.0.3:8003");
        assertThat(run("mappings", "--format=json")).isZero();
        assertThat(out()).startsWith("{\"mappings\":[{\"node\":\"b@h2\"");
    }

    @Test
    void operatorToken_isRequiredForWritesButNotForReads() throws Exception {
        Path file = directory.resolve("operator");
        Files.writeString(file, "0123456789abcdef");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        server.close();
        server = new SessionServer(mesh, List.of(), Operator.read(file));
        environment.put("EPMESH_PEER", "127.0.0.1:" + server.port());

        assertThat(run("remove-node", "b@h2", "--operator-file", "" + Tokens.OPERATOR.file()))
                .isEqualTo(1);
        assertThat(err()).contains("not allowed without the operator's token, which is in " + file);
        assertThat(run("names", "--operator-file", "/nowhere")).isZero();
        assertThat(run("remove-node", "b@h2", "--operator-file", file.toString())).isZero();
        environment.put("EPMESH_OPERATOR_FILE", file.toString());
        assertThat(run("forget", "h3")).isZero();
        environment.remove("EPMESH_OPERATOR_FILE");
        Path config = directory.resolve("conf");
        Files.writeString(config, "operator-file = " + file + "\n");
        mesh.left = server::endSoon;
        assertThat(run("leave", "--config", config.toString())).isZero();
        assertThat(mesh.writes).containsExactly("remove b@h2", "forget h3", "leave");

        assertThat(run("leave", "--operator-file", "/nowhere")).isEqualTo(2);
        assertThat(err()).isEqualTo("epmesh: operator-file: /nowhere: no such file\n");
    }

    @Test
    void token_thatThePeerNames_isUsedIfReadable() throws Exception {
        Path file = Files.writeString(directory.resolve("operator"), "0123456789abcdef");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        server.close();
        server = new SessionServer(mesh, List.of(), Operator.read(file));
        environment.put("EPMESH_PEER", "127.0.0.1:" + server.port());

        assertThat(run("forget", "h2")).isZero();
        Files.delete(file);
        assertThat(run("forget", "h1")).isEqualTo(1);
        assertThat(err()).contains("not allowed without the operator's token");
        assertThat(mesh.writes).containsExactly("forget h2");
    }

    @Test
    void writes_reachTheMesh() {
        mesh.names = List.of(Samples.onLoopback(Samples.MAPPED)); // add-node dials it
        assertThat(run("add-node", "b@h2", "8002")).isZero();
        assertThat(out())
                .startsWith("added b@h2 at 8002\nTo reach it, start the calling nodes after: eval");
        assertThat(run("add-node", "b@h2", "db.test:8002", "--format=json")).isZero();
        assertThat(out()).isEqualTo("{\"result\":\"done\"}\n");
        assertThat(run("add-node", "b@h2", "[2001:db8::9]:8002")).isZero();
        assertThat(run("remove-node", "b@h2")).isZero();
        assertThat(run("forget", "h3")).isZero();
        mesh.left = server::endSoon;
        assertThat(run("leave")).isZero();
        assertThat(mesh.writes)
                .containsExactly(
                        "add b@h2 - 8002",
                        "add b@h2 db.test 8002",
                        "add b@h2 2001:db8::9 8002",
                        "remove b@h2",
                        "forget h3",
                        "leave");
    }

    /// An epmd that starts right afterwards must find the port free.
    @Test
    void leave_returnsWhenThePortIsFree() {
        int port = server.port();
        mesh.left = server::endSoon;
        assertThat(run("leave")).isZero();
        assertThatThrownBy(() -> new Socket(InetAddress.ofLiteral("127.0.0.1"), port).close())
                .isInstanceOf(ConnectException.class);
    }

    @Test
    void writes_refusedOrUnknown_haveTheirExitCodes() {
        mesh.result = CompletableFuture.completedFuture(new WriteOutcome.Refused("disk full"));
        assertThat(run("remove-node", "b@h2")).isEqualTo(1);
        assertThat(err()).isEqualTo("epmesh: refused: disk full\n");
        mesh.result = CompletableFuture.completedFuture(new WriteOutcome.Unknown("slow disk"));
        assertThat(run("remove-node", "b@h2")).isEqualTo(3);
        assertThat(err())
                .isEqualTo(
                        "epmesh: outcome unknown; the change may have taken effect: slow disk\n");
    }

    @Test
    void cut_partlyEffective_warnsAndExitsWith1() {
        assertThat(run("cut", "a@h1,h3", "*@h2")).isEqualTo(1);
        assertThat(out())
                .isEqualTo(
                        """
                        cut part of a@h1,*@h3 | *@h2 for 10m
                        no cable: a@h1 b@h2
                        not attributed: unknown@h1 -> c@h2
                        silent: h3 (ffeeddccbbaa99887766554433221100)
                        A connection gets a cable if the called node's peer runs with '--relay all'. \
                        If the caller has the Erlang client, its own peer needs that instead.
                        Nodes that connected before must reconnect: restart one of the two, or \
                        type in the shell of a@h1: erlang:disconnect_node('b@h2').
                        Name unknown@h1 as a side to include such connections. A peer can tell \
                        nodes with TLS apart if each has its own user or systemd unit.
                        """);
        mesh.ruleResult = CompletableFuture.completedFuture(CableSamples.done(List.of()));
        assertThat(run("cut", "a@h1", "b@h2", "--one-way", "--for", "ever")).isZero();
        assertThat(out()).isEqualTo("cut 1 pair until fixed\n");
        assertThat(run("cut", "a@h1", "b@h2", "--reset", "--format", "json")).isZero();
        assertThat(out())
                .isEqualTo("{\"result\":\"done\",\"remarks\":[],\"removed\":0,\"remaining\":[]}\n");
        assertThat(run("cut", "a@h1", "b@h2", "--stall", "--for=90s")).isZero();
        assertThat(run("slow", "a@h1", "b@h2", "--latency=50ms", "--jitter", "5ms")).isZero();
        assertThat(run("slow", "a@h1", "b@h2", "--bandwidth=500kB/s")).isZero();
        assertThat(run("slow", "a@h1", "a@h1,b@h2", "--bandwidth=1Mbit/s", "--latency=1s"))
                .isZero();
        assertThat(run("partition", "a@h1", "", "b@h2")).isZero();
        mesh.ruleResult = CableSamples.fixed(1);
        assertThat(run("fix", "b@h2", "a@h1")).isZero();
        assertThat(out()).endsWith("fixed b@h2 | a@h1\n");
        assertThat(run("fix", "--all")).isZero();
        assertThat(out()).isEqualTo("fixed all\n");
        assertThat(mesh.writes)
                .containsExactly(
                        "stall a@h1,*@h3 | *@h2 <-> PT10M",
                        "stall a@h1 | b@h2 -> ever",
                        "reset a@h1 | b@h2 <-> PT10M",
                        "stall a@h1 | b@h2 <-> PT1M30S",
                        "slow 50 ms, jitter 5 ms a@h1 | b@h2 <-> PT10M",
                        "limit 500kB/s a@h1 | b@h2 <-> PT10M",
                        "slow 1000 ms, limit 125kB/s a@h1 | b@h2 <-> PT10M",
                        "stall a@h1 | b@h2 <-> PT10M",
                        "fix b@h2 | a@h1",
                        "fix all");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cut a@h1",
                "cut a@h1 h1",
                "cut a@h1 b@h2 --for -5m",
                "cut a@h1 b@h2 --for soon",
                "cut a@h1 b@h2 --stall --reset",
                "cut a@h1 b@h2 --one-way --reset",
                "slow a@h1 b@h2",
                "slow a@h1 b@h2 --latency 0ms",
                "slow a@h1 b@h2 --latency 61s",
                "slow a@h1 b@h2 --bandwidth 500",
                "cut a@h1 a@h1",
                "cut  a@h1",
                "fix",
                "fix a@h1",
                "fix --rule 12",
                "fix --all --rule 0123456789abcdef",
                "cut h1 h1",
                "slow a@h1 --latency 1ms",
                "slow h1 --one-way --latency 1ms",
                "partition a@h1 h1",
                "partition a@h1 *",
                "partition a@h1 ,",
                "fix --all a@h1 b@h2",
            })
    void rules_badUsage_failsWithoutWriting(String line) {
        assertThat(run(line.split(" "))).isEqualTo(2);
        assertThat(err()).startsWith("epmesh: ").hasLineCount(1);
        assertThat(mesh.writes).isEmpty();
    }

    @Test
    void fix_saysWhetherARuleEnded_andWhichRemain() {
        mesh.ruleResult = CableSamples.fixed(0);
        assertThat(run("fix", "--rule", "fedcba9876543210")).isZero();
        assertThat(out()).isEqualTo("nothing to fix: no such rule is in force\n");
        assertThat(mesh.writes).containsExactly("end fedcba9876543210");
        mesh.ruleResult =
                CableSamples.fixed(1, new RuleResult.Remaining(CableSamples.RULE, "wide"));
        assertThat(run("fix", "h1", "h2")).isZero();
        assertThat(out()).isEqualTo("fixed *@h1 | *@h2\nremains: fedcba9876543210 wide\n");
    }

    @Test
    void partition_overlappingGroups_cutsOnlyUnsharedNodes() {
        mesh.ruleResult = CompletableFuture.completedFuture(CableSamples.done(List.of()));
        run("partition", "a@h1,h2", "h2,c@h3", "--reset", "--for=100ms");
        assertThat(out()).startsWith("cut 1 pair for 100ms\n");
        assertThat(mesh.writes).containsExactly("reset a@h1,*@h2 | *@h2,c@h3 <-> PT0.1S");
    }

    @Test
    void rules_refusedOrUnknown_haveTheirExitCodes() {
        mesh.ruleResult = CompletableFuture.completedFuture(RuleResult.refused("relay: off"));
        assertThat(run("cut", "a@h1", "b@h2")).isEqualTo(1);
        assertThat(err()).isEqualTo("epmesh: refused: relay: off\n");
        mesh.ruleResult = CompletableFuture.completedFuture(CableSamples.unknown("slow disk"));
        assertThat(run("fix", "--all")).isEqualTo(3);
        assertThat(err())
                .isEqualTo(
                        "epmesh: outcome unknown; the change may have taken effect: slow disk\n");
    }

    @Test
    void cables_bothFormats() {
        assertThat(run("cables")).isZero();
        assertThat(out())
                .isEqualTo(
                        """
                        ONE   OTHER  ONE SENDS                OTHER SENDS  TIME LEFT  BY  WHEN                  RULE
                        *@h2  a@h1   slow 50 ms, jitter 5 ms  stall        599s       h1  2025-11-20T11:13:08Z  fedcba9876543210

                        RELAY  SOURCE  TARGET  STATE   TO TARGET  TO SOURCE  AGE  BYTES TO  BYTES FROM  ON RESTART
                        h1     ?@h1    b@h2    broken  open       stall      7s   258       65537       ends
                        silent: h3 (ffeeddccbbaa99887766554433221100)
                        orphaned: ffeeddccbbaa99887766554433221100 (not answering, so its cables are not listed)
                        """);
        assertThat(run("cables", "--format=json")).isZero();
        assertThat(out()).startsWith("{\"cuts\":[{\"low\":\"*@h2\"");
    }

    @Test
    void configShow_printsOrigins() {
        assertThat(run("config", "show")).isZero();
        assertThat(out()).isEqualTo("KEY   VALUE  ORIGIN\nhttp  off    flag --http\n");
        assertThat(run("config", "show", "--format=json")).isZero();
        assertThat(out())
                .isEqualTo(
                        "{\"settings\":[{\"key\":\"http\",\"value\":\"off\","
                                + "\"origin\":\"flag --http\"}]}\n");
    }

    @Test
    void version_withAndWithoutPeer() {
        assertThat(run("version", "--format=json")).isZero();
        assertThat(out())
                .startsWith("{\"version\":\"")
                .contains("\"peerVersion\":\"%s\"".formatted(SoftwareVersion.text()))
                .contains("\"java\":\"" + Runtime.version())
                .doesNotContain("${");
        environment.put("EPMESH_PEER", "127.0.0.1:" + TestPorts.reserve());
        assertThat(run("version")).isZero();
        assertThat(out()).contains("epmesh", "" + Runtime.version()).doesNotContain(Samples.ID_1);
    }

    @Test
    void peerOlderThanThePreviousRelease_isRefusedWithBothVersions_exceptByVersion() {
        server.welcome = Welcome.of(Samples.ID_1, "epmesh", "0.9.0");
        environment.put("EPMESH_EPMD_PORT", "" + server.port());
        Map.of("names", 1, "status", 1, "add-node b@h2 8002", 1, "env", 2)
                .forEach((command, exitCode) -> {
                    assertThat(run(command.split(" ", -1))).as(command).isEqualTo(exitCode);
                    assertThat(out()).isEmpty();
                    assertThat(err())
                            .contains("runs epmesh 0.9.0, but version " + SoftwareVersion.text());
                });
        assertThat(mesh.writes).isEmpty();

        assertThat(run("version", "--format=json")).isZero();
        assertThat(out()).contains("\"peerVersion\":\"0.9.0\"");
    }

    @Test
    void noPeer_exitsWith3AndNamesTheAddress() {
        int port = TestPorts.reserve();
        environment.remove("EPMESH_PEER");
        environment.put("ERL_EPMD_PORT", "" + port);
        assertThat(run("names")).isEqualTo(3);
        assertThat(err()).startsWith("epmesh: no peer answers at 127.0.0.1:" + port + ": ");
        assertThat(out()).isEmpty();
        assertThat(run("add-node", "b@h2", "1")).isEqualTo(3);
    }

    @Test
    void otherProgramOnThePort_exitsWith3() throws Exception {
        try (ServerSocket other = new ServerSocket(0, 5, InetAddress.ofLiteral("127.0.0.1"))) {
            Thread thread =
                    Thread.ofPlatform()
                            .name("closes-at-77")
                            .start(() -> {
                                try (Socket socket = other.accept()) {
                                    socket.getInputStream().readNBytes(15);
                                } catch (IOException e) {
                                    throw new UncheckedIOException(e);
                                }
                            });
            environment.remove("EPMESH_PEER");
            assertThat(run("names", "--epmd-port", "" + other.getLocalPort())).isEqualTo(3);
            thread.join(HANG);
        }
        assertThat(err()).contains("is not epmesh; it may be Erlang's epmd");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "nmes | unknown command 'nmes'. Did you mean 'names'? See 'epmesh --help'",
                "names --match | --match: no value (expected: GLOB); see 'epmesh names --help'",
                "names --match --format=json | --match: no value (expected: GLOB); ",
                "names --format xml | --format: xml (expected: table or json); ",
                "names --scope= | --scope:  (expected: mesh or local); ",
                "names x | unexpected argument 'x'; ",
                "names -- --match | unexpected argument '--match'; ",
                "events --follow=yes | --follow=yes (expected: --follow alone); ",
                "events -f --follow | --follow: given twice (expected: once); ",
                "lookup | missing NODE: NAME@HOST, or only NAME for a node of this host; ",
                "add-node b 8002 | node name: 'b' (expected: exactly one @, as in name@host)",
                "add-node b@h2 0 | '0' (expected: [HOST:]PORT, port 1..65535, IPv6 address in"
                        + " brackets); ",
                "add-node b@h2 65536 | '65536' (expected: ",
                "add-node b@h2 h:x | 'h:x' (expected: ",
                "add-node b@h2 ::1:9 | '::1:9' (expected: ",
                "add-node b@h2 host | 'host' (expected: ",
                "add-node b@h2 | missing [HOST:]PORT: where the node listens; IPv6",
                "remove-node @h | name part of node name: '' (expected: 1..255 characters, got 0)",
                "keys old | unknown command 'keys old'; see 'epmesh keys --help'",
                "start --relays module | unknown option '--relays'. Did you mean '--relay'? See ",
                "start stray | unexpected argument 'stray'; ",
                "start --http | --http: no value (expected: ADDRESS:PORT); ",
                "start --epmd-port 1 --epmd-port 2 | --epmd-port: given twice (expected: once); ",
            })
    void badUsage_printsOneLineAndExitsWith2(String line, String sentence) {
        environment.put("EPMESH_PEER", "127.0.0.1:" + TestPorts.reserve());

        assertThat(run(line.split(" "))).isEqualTo(2);
        assertThat(err()).startsWith("epmesh: ").contains(sentence).endsWith(" --help'\n");
        assertThat(err().lines()).hasSize(1);
        assertThat(out()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"h:0", ":1", "h:70000", "[fe80::1%lo]", "a b", "", ",", "h,h:0"})
    void badPeerVariable_exitsWith2(String peer) {
        environment.put("EPMESH_PEER", peer);
        assertThat(run("names")).isEqualTo(2);
        assertThat(err())
                .isEqualTo(
                        ("epmesh: EPMESH_PEER: '%s' (expected: HOST[:PORT], port 1..65535, or a"
                                        + " list of them with commas)\n")
                                .formatted(peer));
    }

    @Test
    void forwardedPort_getsReads_unlessTheFlagNamesAPort() {
        environment.put("EPMESH_VIA", "127.0.0.1:" + server.port());
        environment.put("EPMESH_PEER", "127.0.0.1:" + TestPorts.reserve());
        assertThat(run("names")).isZero();
        assertThat(run("lookup", "a@h1")).isZero();
        assertThat(run("peers")).isZero();

        environment.remove("EPMESH_PEER");
        assertThat(run("names", "--epmd-port", "" + TestPorts.reserve())).isEqualTo(3);
    }

    @Test
    void forwardedPort_isDownMalformedOrEmpty_saysSoOrIsIgnored() {
        String down = "127.0.0.1:" + TestPorts.reserve();
        environment.put("EPMESH_VIA", down);
        assertThat(run("names")).isEqualTo(3);
        assertThat(err()).contains("no peer answers at EPMESH_VIA=" + down, "ssh -L");

        environment.put("EPMESH_VIA", "a:1,b:2");
        assertThat(run("names")).isEqualTo(2);
        assertThat(err()).contains("EPMESH_VIA: 'a:1,b:2' (expected: HOST[:PORT]");

        environment.put("EPMESH_VIA", "");
        assertThat(run("names")).isZero();
    }

    @Test
    void forwardedPort_getsNoChangeNoDryRunAndNoWait() {
        environment.put("EPMESH_VIA", "127.0.0.1:" + TestPorts.reserve());

        assertThat(run("remove-node", "b@h2")).isZero();
        assertThat(mesh.writes).containsExactly("remove b@h2");
        assertThat(err()).contains("warning: changes do not use EPMESH_VIA");
        assertThat(run("forget", "--orphaned", "--dry-run")).isZero();
        assertThat(run("wait")).isZero();
    }

    @Test
    void peerVariable_firstOfAListIsDown_warnsAndAsksTheNext() {
        String down = "127.0.0.1:" + TestPorts.reserve();
        environment.put("EPMESH_PEER", down + ", 127.0.0.1:" + server.port());

        assertThat(run("names")).isZero();
        assertThat(err()).contains("trying the next peer: no peer answers at " + down);
    }

    @Test
    void peerVariable_firstOfAListLacksTheName_lookupAsksTheNext() {
        FakeRelayMesh cutOff = new FakeRelayMesh();
        cutOff.names = List.of();
        try (SessionServer first = new SessionServer(cutOff, List.of())) {
            environment.put(
                    "EPMESH_PEER", "127.0.0.1:" + first.port() + ",127.0.0.1:" + server.port());

            assertThat(run("lookup", "a@h1")).isZero();
            assertThat(out()).contains("10.0.0.1:40001");
            assertThat(run("lookup", "absent@h1")).isEqualTo(1);
            // A short name means a node of the first peer's host.
            assertThat(run("lookup", "a")).isEqualTo(1);
        }
    }

    /// The file is compared with the peer's settings. Other results are still reported.
    @Test
    void doctor_configFileDiffersFromPeer_isReported() throws Exception {
        mesh.peers = List.of(); // otherwise doctor would dial the sample addresses
        mesh.mappings = List.of(); // doctor would dial these too
        Path file = Files.writeString(directory.resolve("epmesh.conf"), "http = 127.0.0.1:4399\n");
        String port = Integer.toString(server.port());
        assertThat(run("doctor", "--epmd-port", port, "--config", file.toString())).isEqualTo(1);
        assertThat(out())
                .contains(
                        "configuration: http is '127.0.0.1:4399' in file " + file + ":1, but 'off'")
                .contains("host name: ");
        Files.writeString(file, "relay = sideways\n");
        assertThat(run("doctor", "--epmd-port", port, "--config", file.toString())).isEqualTo(1);
        assertThat(out()).contains("configuration: relay: sideways").contains("host name: ");
    }

    @Test
    void operands_afterDoubleDash_mayLookLikeOptions() {
        assertThat(run("lookup", "--format=json", "--", "-x@h1")).isEqualTo(1);
        assertThat(err()).isEqualTo("epmesh: node -x@h1 not found\n");
    }

    @Test
    void start_flagsEnvironmentAndFile_reachTheStarter() throws Exception {
        Path file = directory.resolve("c");
        Files.writeString(file, "mesh-name = filed\nhttp = off\n");
        environment.put("EPMESH_HTTP", "127.0.0.1:9");
        assertThat(
                        run(
                                "start",
                                "--config",
                                file.toString(),
                                "--epmd-port=5",
                                "--insecure-gossip",
                                "--relaxed-command-check=false",
                                "--log-level",
                                "error"))
                .isEqualTo(7);
        Configuration configuration = started.getFirst();
        assertThat(configuration.epmd().port()).isEqualTo(5);
        assertThat(configuration.gossip().insecure()).isTrue();
        assertThat(configuration.gossip().meshName()).isEqualTo("filed");
        assertThat(configuration.http().orElseThrow().getPort()).isEqualTo(9);
        assertThat(configuration.settings())
                .contains(
                        new Setting("epmd-port", "5", "flag --epmd-port"),
                        new Setting(
                                "relaxed-command-check", "false", "flag --relaxed-command-check"));
    }

    @Test
    void start_badConfiguration_exitsWith2WithoutStarting() {
        assertThat(run("start", "--epmd-port", "x")).isEqualTo(2);
        assertThat(err())
                .isEqualTo(
                        "epmesh: epmd-port: x (expected: a port, 1..65535, or 0 for any free one;"
                                + " from flag --epmd-port)\n");
        environment.put("EPMESH_RELAYS", "k");
        assertThat(run("start")).isEqualTo(2);
        assertThat(err()).startsWith("epmesh: unknown variable 'EPMESH_RELAYS'");
        assertThat(started).isEmpty();
    }

    private int run(String... arguments) {
        out.reset();
        err.reset();
        return Epmesh.run(
                new Terminal(
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8),
                        environment,
                        Timings.LONG_TIMEOUTS),
                configuration -> {
                    started.add(configuration);
                    return 7;
                },
                arguments);
    }

    private String out() {
        return out.toString(StandardCharsets.UTF_8);
    }

    private String err() {
        return err.toString(StandardCharsets.UTF_8);
    }
}
