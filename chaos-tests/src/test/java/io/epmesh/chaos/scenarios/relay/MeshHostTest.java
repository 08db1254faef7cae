package io.epmesh.chaos.scenarios.relay;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Finished;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Ticks;
import io.epmesh.chaos.hosts.Timed;
import io.epmesh.chaos.hosts.Timing;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Tests unmodified nodes named `…@mesh`, the virtual host name that all hosts share. They run on
/// three hosts and listen only on loopback, so they connect through the relays.
final class MeshHostTest {
    private static final String[] ON_LOOPBACK = {
        "-kernel", "inet_dist_use_interface", "{127,0,0,1}", "check_ip", "true"
    };

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static Hosts hosts;

    private static final List<Peer> PEERS = new ArrayList<>();

    private final List<ErlangNode> nodes = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        hosts = Hosts.start(3);
        Path key = hosts.host(1).directory().resolve("key");
        hosts.host(1).epmesh("keys", "new", key.toString()).orFail();
        for (Host host : hosts.all()) {
            PEERS.add(Peer.withKey(host, key, hosts.all(), "mesh-host = mesh,mesh.local"));
        }
        PEERS.forEach(Peer::awaitEpmd);
        eventually().untilAsserted(MeshHostTest::checkAllPeersAreUp);
    }

    @AfterAll
    static void close() throws Exception {
        if (hosts != null) {
            hosts.keepLogs("MeshHostTest");
            hosts.close();
        }
    }

    @AfterEach
    void endNodes() {
        hosts.heal();
        nodes.forEach(ErlangNode::kill);
        for (Host host : hosts.all()) {
            eventually()
                    .untilAsserted(
                            () -> assertThat(host.api("names").findParents("hostIs")).isEmpty());
        }
    }

    @Test
    void nodesOfTheMeshHost_formOneCluster_besideOthers() throws Exception {
        for (Host host : hosts.all()) {
            start(host, "n" + host.name().substring(1) + "@mesh", 9101, ON_LOOPBACK);
        }
        ErlangNode rabbit1 = start(hosts.host(1), "rabbit", 9102);
        ErlangNode rabbit2 = start(hosts.host(2), "rabbit", 9102);
        awaitVerified("n*@mesh", 3);

        ErlangNode first = nodes.getFirst();
        assertThat(first.reaches("n2@mesh")).isTrue();
        assertThat(first.reaches("n3@mesh")).isTrue();
        assertThat(first.reaches("nobody@mesh")).isFalse();
        assertThat(rabbit1.reaches(rabbit2.fullName())).isTrue();
        for (ErlangNode node : nodes.subList(0, 3)) {
            eventually()
                    .untilAsserted(() -> assertThat(node.eval("length(nodes()).")).isEqualTo("2"));
        }
        assertThat(first.eval("lists:sort([N || {N, _} <- element(2, net_adm:names(mesh))])."))
                .isEqualTo("[\"n1\",\"n2\",\"n3\"]");
        assertThat(rabbit1.eval("nodes().")).isEqualTo("[rabbit@h2]");
        assertThat(remoteShell(hosts.host(1), "n3@mesh")).isEqualTo("n3@mesh on \"h3\"");
    }

    /// Connects from a node with a dynamic name, as a remote shell does. Returns the target's node
    /// name and host name.
    private static String remoteShell(Host host, String node) {
        String program =
                """
                true = net_kernel:connect_node('%1$s'),
                {ok, Host} = erpc:call('%1$s', inet, gethostname, []),
                io:format("~p on ~p", [erpc:call('%1$s', erlang, node, []), Host]),
                halt().
                """
                        .formatted(node);
        return host.run(
                        "erl",
                        "-noinput",
                        "-start_epmd",
                        "false",
                        "-setcookie",
                        "chaos",
                        "-sname",
                        "undefined",
                        "-eval",
                        program)
                .orFail()
                .out();
    }

    @Test
    void nodesWithLongNames_reachEachOther() throws Exception {
        ErlangNode one = start(hosts.host(1), "l1@mesh.local", 9101, ON_LOOPBACK);
        start(hosts.host(2), "l2@mesh.local", 9101, ON_LOOPBACK);
        awaitVerified("l*@mesh.local", 2);
        assertThat(one.reaches("l2@mesh.local")).isTrue();
        assertThat(one.eval("nodes().")).isEqualTo("['l2@mesh.local']");
    }

    /// Both halves of a partition have a node with the same name, which keeps it until the heal.
    @Test
    void duplicateName_afterAPartitionHeals_hasOneWinner_andBothNodesSurvive() throws Exception {
        List<ErlangNode> askers = new ArrayList<>();
        for (Host host : hosts.all()) {
            askers.add(start(host, "a" + host.name().substring(1) + "@mesh", 9101, "-hidden"));
        }
        hosts.cut(hosts.host(1), hosts.host(2));
        hosts.cut(hosts.host(1), hosts.host(3));
        List<ErlangNode> twins = new ArrayList<>();
        for (Host host : hosts.all().subList(0, 2)) {
            twins.add(start(host, "y@mesh", 9102, "-hidden"));
        }
        List<String> pids = new ArrayList<>();
        for (ErlangNode twin : twins) {
            pids.add(twin.eval("os:getpid()."));
        }
        eventually().untilAsserted(() -> checkAsked(askers.get(0), pids.get(0)));
        eventually().untilAsserted(() -> checkAsked(askers.get(1), pids.get(1)));
        eventually().untilAsserted(() -> checkAsked(askers.get(2), pids.get(1)));

        hosts.heal();

        for (Host host : hosts.all()) {
            eventually().untilAsserted(() -> checkConflictAt(host, winnerAt(hosts.host(1))));
        }
        for (Host host : hosts.all()) {
            assertThat(host.epmesh("events").orFail().out().lines())
                    .as("events of %s", host)
                    .anyMatch(line -> line.contains(" conflict ") && line.contains("y@mesh"));
        }
        int winner = winnerAt(hosts.host(1)).equals(hosts.host(1).address()) ? 0 : 1;
        for (ErlangNode asker : askers) {
            eventually().untilAsserted(() -> checkAsked(asker, pids.get(winner)));
        }
        for (ErlangNode twin : twins) {
            assertThat(twin.process().isAlive()).isTrue();
            assertThat(twin.eval("node().")).isEqualTo("y@mesh");
        }
    }

    /// TLS hides the nodes' names from the relay, so the peer identifies a caller by the owner of
    /// its socket.
    @Test
    @Timed
    void nodesUnderTls_areFoundByTheNameInTheirCertificate_andCutByIt() throws Exception {
        assumeTrue(Commands.run("openssl", "version").exit() == 0, "openssl is not installed");
        Host h1 = hosts.host(1);
        certify("mesh", "elsewhere");
        String[] certified = tls("mesh");
        ErlangNode t1 = start(h1, "t1@mesh", 9101, certified);
        start(hosts.host(2), "t2@mesh", 9101, certified);
        start(hosts.host(3), "t3@mesh", 9101, tls("elsewhere"));
        eventually().untilAsserted(() -> assertThat(t1.reaches("t2@mesh")).isTrue());
        assertThat(t1.reaches("t3@mesh")).as("whose certificate names another host").isFalse();
        eventually()
                .untilAsserted(() -> checkCables(h1, "h1: t1@mesh t2@mesh", "h2: t1@mesh t2@mesh"));

        int port = h1.epmdOf("mesh").lookup("t2").orElseThrow();
        Process unidentifiedClient = tlsClient(h1, port);
        try {
            eventually()
                    .untilAsserted(() ->
                            checkCables(
                                    h1,
                                    "h1: t1@mesh t2@mesh",
                                    "h2: t1@mesh t2@mesh",
                                    "h1: unknown@h1 t2@mesh",
                                    "h2: unknown@h1 t2@mesh"));
            Finished cut = h1.epmesh("cut", "t1@mesh", "t2@mesh", "--reset");
            assertThat(cut.exit()).as("%s", cut).isEqualTo(1);
            assertThat(cut.out().replaceAll("[0-9a-f]{16}", "ID").lines())
                    .filteredOn(line -> Timing.DECIDES || !line.startsWith("silent: "))
                    .containsExactly(
                            "cut 1 pair for 10m",
                            "rule: ID",
                            "not attributed: unknown@h1 -> t2@mesh",
                            "Name unknown@h1 as a side to include such connections. A peer can tell"
                                    + " nodes with TLS apart if each has its own user or systemd"
                                    + " unit.");
        } finally {
            unidentifiedClient.destroyForcibly();
        }
        eventually().untilAsserted(() -> assertThat(t1.eval("nodes().")).isEqualTo("[]"));
        assertThat(t1.reaches("t2@mesh")).isFalse();
        h1.epmesh("fix", "t1@mesh", "t2@mesh").orFail();
        eventually().untilAsserted(() -> assertThat(t1.reaches("t2@mesh")).isTrue());
    }

    /// Starts a TLS handshake, and waits.
    private static Process tlsClient(Host host, int port) throws Exception {
        return host.process(
                        "bash",
                        "-c",
                        "exec 3<>/dev/tcp/127.77.0.1/$0; printf '\\x16\\x03\\x01' >&3; read -r -u 3",
                        "" + port)
                .start();
    }

    /// Makes a certificate authority, and certificates for host names.
    private static void certify(String... names) {
        openssl("ca", "-addext", "basicConstraints=critical,CA:TRUE");
        String directory = hosts.host(1).directory().toString();
        for (String name : names) {
            openssl(
                    name,
                    "-CA",
                    directory + "/ca.pem",
                    "-CAkey",
                    directory + "/ca.key",
                    "-addext",
                    "basicConstraints=critical,CA:FALSE",
                    "-addext",
                    "subjectAltName=DNS:" + name);
        }
    }

    private static void openssl(String name, String... more) {
        Path directory = hosts.host(1).directory();
        List<String> command = new ArrayList<>(List.of("openssl", "req", "-x509", "-nodes"));
        command.addAll(List.of("-newkey", "rsa:2048", "-days", "30", "-subj", "/CN=" + name));
        command.addAll(List.of("-keyout", directory.resolve(name + ".key").toString()));
        command.addAll(List.of("-out", directory.resolve(name + ".pem").toString()));
        command.addAll(List.of(more));
        Commands.run(command.toArray(String[]::new)).orFail();
    }

    /// Flags for a node that shows a certificate for this host name and requires one from others.
    private static String[] tls(String name) throws Exception {
        Path directory = hosts.host(1).directory();
        String both =
                ("{certfile,\"%1$s/%2$s.pem\"},{keyfile,\"%1$s/%2$s.key\"},"
                                + "{cacertfile,\"%1$s/ca.pem\"},{verify,verify_peer}")
                        .formatted(directory, name);
        Path options =
                Files.writeString(
                        directory.resolve(name + ".config"),
                        "[{server,[%s,{fail_if_no_peer_cert,true}]},{client,[%s]}]."
                                .formatted(both, both));
        return new String[] {
            "-proto_dist",
            "inet_tls",
            "-ssl_dist_optfile",
            options.toString(),
            "-hidden",
            "-kernel",
            "net_ticktime",
            Ticks.NEVER
        };
    }

    private static void checkCables(Host host, String... cables) {
        assertThat(host.api("cables").findParents("source"))
                .extracting(cable ->
                        "%s: %s %s"
                                .formatted(
                                        cable.path("relay").asString(),
                                        cable.path("source").asString(),
                                        cable.path("target").asString()))
                .containsExactlyInAnyOrder(cables);
    }

    private ErlangNode start(Host host, String name, int port, String... flags) throws Exception {
        ErlangNode node = ErlangNode.start(host, name, port, flags);
        nodes.add(node);
        return node;
    }

    /// The address of the host whose node wins.
    private static String winnerAt(Host host) {
        return host.api("names?match=y@mesh").findParents("winner").stream()
                .filter(name -> name.path("winner").asString().equals("true"))
                .map(name -> name.path("address").asString())
                .findFirst()
                .orElse("");
    }

    private static void checkConflictAt(Host host, String winner) {
        assertThat(host.api("names?match=y@mesh").findParents("winner"))
                .as("y@mesh as %s knows it", host)
                .hasSize(2)
                .allSatisfy(
                        name -> assertThat(name.path("conflicting").asString()).isEqualTo("true"));
        assertThat(winnerAt(host)).as("winner at %s", host).isEqualTo(winner);
    }

    /// Asserts that a new connection to `y@mesh` reaches the OS process `pid`.
    private static void checkAsked(ErlangNode asker, String pid) throws Exception {
        asker.eval("erlang:disconnect_node('y@mesh').");
        assertThat(asker.eval("rpc:call('y@mesh', os, getpid, [])."))
                .as("y@mesh as %s reaches it", asker.fullName())
                .isEqualTo(pid);
    }

    private static void awaitVerified(String names, int count) {
        for (Host host : hosts.all()) {
            eventually()
                    .untilAsserted(() ->
                            assertThat(host.api("names?match=" + names).findParents("hostIs"))
                                    .as("nodes of the mesh host, as %s knows them", host)
                                    .hasSize(count)
                                    .allSatisfy(name ->
                                            assertThat(name.path("hostIs").asString())
                                                    .isEqualTo("verified")));
        }
    }

    private static void checkAllPeersAreUp() {
        for (Host host : hosts.all()) {
            assertThat(host.api("peers").findParents("id"))
                    .hasSize(hosts.all().size())
                    .allSatisfy(peer -> assertThat(peer.path("state").asString()).isEqualTo("up"));
        }
    }
}
