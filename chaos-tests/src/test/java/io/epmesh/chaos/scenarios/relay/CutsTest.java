package io.epmesh.chaos.scenarios.relay;

import static io.epmesh.chaos.hosts.Polling.HANG;
import static io.epmesh.chaos.hosts.Polling.eventually;
import static io.epmesh.chaos.hosts.Polling.throughout;
import static io.epmesh.chaos.hosts.Timing.promised;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Action;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Finished;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Ticks;
import io.epmesh.chaos.hosts.Timed;
import io.epmesh.chaos.hosts.Timing;
import io.epmesh.chaos.hosts.Watcher;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// Tests cuts between unmodified nodes on three hosts. The hosts accept only gossip and relay
/// traffic from each other, over TLS, and the nodes listen only on loopback. Each cut is made with
/// a single command, usually on a fourth host whose peer has no relay.
///
/// The nodes `n1` to `n5` drop a silent connection; see [Ticks]. `p1` and `p2`, on h1 and h2, never
/// tick or time out. They are hidden, so that only the test connects them.
final class CutsTest {

    /// Long enough for a message to get through a cable that is not cut.
    private static final Duration WITHHELD = Duration.ofSeconds(2);

    private static final String[] SHORT_TICK_FLAGS = {
        "net_ticktime", Ticks.SHORT, "net_setuptime", Ticks.SHORT_SETUP
    };

    private static final String[] NO_TICK_FLAGS = {
        "net_ticktime", Ticks.NEVER, "net_setuptime", "" + HANG.toSeconds(), "-hidden"
    };

    private static final String LEFT = "n1@mesh,n2@mesh";
    private static final String RIGHT = "n3@mesh,n4@mesh,n5@mesh";

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static Hosts hosts;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static Host elsewhere;

    private static final List<Peer> PEERS = new ArrayList<>();
    private static final List<ErlangNode> NODES = new ArrayList<>();
    private static final List<Watcher> WATCHERS = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static Watcher p1;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static Watcher p2;

    @BeforeAll
    static void start() throws Exception {
        hosts = Hosts.start(4);
        elsewhere = hosts.host(4);
        Path key = hosts.host(1).directory().resolve("key");
        hosts.host(1).epmesh("keys", "new", key.toString()).orFail();
        for (Host host : hosts.all()) {
            host.acceptOnly("4370", "4372");
            String relay = host.equals(elsewhere) ? "" : "mesh-host = mesh,mesh.local";
            PEERS.add(Peer.withKey(host, key, hosts.all(), relay));
        }
        PEERS.forEach(Peer::awaitEpmd);
        for (int i = 1; i <= 5; i++) {
            NODES.add(node("n" + i, (i - 1) % 3 + 1, 9100 + i, SHORT_TICK_FLAGS));
        }
        ErlangNode tickless1 = node("p1", 1, 9111, NO_TICK_FLAGS);
        ErlangNode tickless2 = node("p2", 2, 9112, NO_TICK_FLAGS);
        NODES.addAll(List.of(tickless1, tickless2));
        for (ErlangNode node : NODES) {
            node.awaitStart();
            WATCHERS.add(Watcher.on(node));
        }
        p1 = WATCHERS.get(5);
        p2 = WATCHERS.get(6);
        for (Host host : hosts.all()) {
            eventually().untilAsserted(() -> checkAllAreKnownAt(host));
        }
    }

    private static ErlangNode node(String name, int host, int port, String... flags)
            throws Exception {
        List<String> all =
                new ArrayList<>(
                        List.of(
                                "-kernel",
                                "inet_dist_use_interface",
                                "{127,0,0,1}",
                                "prevent_overlapping_partitions",
                                "false"));
        all.addAll(List.of(flags));
        return ErlangNode.launch(
                hosts.host(host), name + "@mesh", port, all.toArray(String[]::new));
    }

    private static void checkAllAreKnownAt(Host host) {
        assertThat(host.api("names?match=*@mesh").findParents("hostIs"))
                .as("nodes as %s knows them", host)
                .hasSize(NODES.size())
                .allSatisfy(
                        name -> assertThat(name.path("hostIs").asString()).isEqualTo("verified"));
    }

    @AfterAll
    static void close() throws Exception {
        if (hosts != null) {
            hosts.keepLogs("CutsTest");
            hosts.close();
        }
    }

    /// Before each test nothing is cut, and no nodes are connected.
    @BeforeEach
    void fixCutsAndDisconnect() throws Exception {
        hosts.host(1).epmesh("fix", "--all").orFail();
        for (Host host : hosts.all()) {
            eventually().untilAsserted(() -> checkNothingIsCutAt(host));
        }
        // A connection that the last cut has held back may still come up.
        eventually()
                .untilAsserted(() -> {
                    for (ErlangNode node : NODES) {
                        node.eval("[erlang:disconnect_node(N) || N <- nodes(connected)].");
                    }
                    assertThat(hosts.all())
                            .allSatisfy(host ->
                                    assertThat(host.api("cables").findParents("source")).isEmpty());
                });
        for (Watcher watcher : WATCHERS) {
            watcher.forget();
        }
    }

    @Test
    @Timed
    void cut_betweenTwoGroups_separatesThemUntilTheFix() throws Exception {
        for (ErlangNode node : NODES.subList(1, 5)) {
            assertThat(NODES.getFirst().reaches(node.fullName())).isTrue();
        }
        eventually().untilAsserted(() -> checkSeeEachOther(NODES.subList(0, 5)));

        cut(LEFT, RIGHT);

        awaitWhileTicksPass(CutsTest::checkIslands);
        assertThat(NODES.get(0).reachesSoon("n3@mesh")).isFalse();
        assertThat(NODES.get(4).reachesSoon("n2@mesh")).isFalse();
        assertThat(NODES.get(3).reaches("n5@mesh")).isTrue();
        checkIslands();

        hosts.host(2).epmesh("fix", LEFT, RIGHT).orFail();

        eventually().untilAsserted(() -> assertThat(NODES.get(0).reaches("n3@mesh")).isTrue());
        eventually().untilAsserted(() -> checkSeeEachOther(NODES.subList(0, 5)));
    }

    @Test
    void stall_withholdsWhatIsSent_andBreaksNothing() throws Exception {
        connectTicklessNodes();

        cut("p1@mesh", "p2@mesh");
        for (Host host : List.of(hosts.host(1), hosts.host(2))) {
            eventually().untilAsserted(() -> checkCable(host, "joined", "stall"));
        }
        eventually()
                .untilAsserted(() ->
                        assertThat(elsewhere.api("cables").findParents("source"))
                                .extracting(cable -> cable.path("relay").asString())
                                .containsExactlyInAnyOrder("h1", "h2"));
        p1.send(p2, "there");
        p2.send(p1, "back");
        throughout(WITHHELD, CutsTest::checkNothingIsSeen);

        elsewhere.epmesh("fix", "p1@mesh", "p2@mesh").orFail();
        eventually().untilAsserted(() -> assertThat(p2.seen()).isEqualTo("[there]"));
        eventually().untilAsserted(() -> assertThat(p1.seen()).isEqualTo("[back]"));
    }

    @Test
    void stall_beforeAnyConnection_holdsTheNewOneUntilTheFix() throws Exception {
        Finished cut = elsewhere.epmesh("cut", "p1@mesh", "p2@mesh");
        assertThat(cut.exit()).as("%s", cut).isEqualTo(1);
        assertThat(cut.toString()).contains("no cable: p1@mesh p2@mesh");
        awaitCutAtAllHosts();

        p1.node().eval("spawn(fun() -> {watch, 'p2@mesh'} ! first end).");
        eventually().untilAsserted(() -> checkCable(hosts.host(1), "waiting", "stall"));
        throughout(WITHHELD, CutsTest::checkNothingIsSeen);
        assertThat(cables(hosts.host(2))).isEmpty();

        elsewhere.epmesh("fix", "p1@mesh", "p2@mesh").orFail();
        eventually().untilAsserted(() -> assertThat(p2.seen()).isEqualTo("[{up,p1@mesh},first]"));
    }

    @Test
    @Timed
    void reset_closesExistingAndNewConnections() throws Exception {
        connectTicklessNodes();

        cut("p1@mesh", "p2@mesh", "--reset");
        for (Watcher watcher : List.of(p1, p2)) {
            String other = watcher.equals(p1) ? "p2@mesh" : "p1@mesh";
            eventually()
                    .untilAsserted(() ->
                            assertThat(watcher.seen())
                                    .isEqualTo("[{down,%s,connection_closed}]".formatted(other)));
        }
        long start = System.nanoTime();
        assertThat(p1.node().reaches("p2@mesh")).isFalse();
        assertThat(p2.node().reaches("p1@mesh")).isFalse();
        assertThat(Duration.ofNanos(System.nanoTime() - start))
                .isLessThan(Timing.bound(Duration.ofSeconds(15)));
        eventually().untilAsserted(() -> assertThat(cables(hosts.host(1))).isEmpty());

        elsewhere.epmesh("fix", "p1@mesh", "p2@mesh").orFail();
        eventually().untilAsserted(() -> assertThat(p1.node().reaches("p2@mesh")).isTrue());
    }

    @Test
    @Timed
    void oneWayCut_receiverTimesOut_senderSeesTheClose_neitherReconnects() throws Exception {
        Watcher sender = WATCHERS.get(0);
        Watcher receiver = WATCHERS.get(1);
        connect(sender, receiver);

        cut("n1@mesh", "n2@mesh", "--one-way");

        sender.send(receiver, "withheld");
        receiver.send(sender, "passed");
        eventually().untilAsserted(() -> assertThat(sender.seen()).startsWith("[passed"));
        awaitWhileTicksPass(
                () -> assertThat(receiver.seen()).isEqualTo("[{down,n1@mesh,net_tick_timeout}]"));
        eventually()
                .untilAsserted(() ->
                        assertThat(sender.seen())
                                .isEqualTo("[passed,{down,n2@mesh,connection_closed}]"));
        assertThat(sender.node().reachesSoon("n2@mesh")).isFalse();
        assertThat(receiver.node().reachesSoon("n1@mesh")).isFalse();

        elsewhere.epmesh("fix", "n1@mesh", "n2@mesh").orFail();
        eventually().untilAsserted(() -> assertThat(receiver.node().reaches("n1@mesh")).isTrue());
    }

    @Test
    @Timed
    void cutForATime_endsByItselfOnAllHosts() throws Exception {
        connectTicklessNodes();

        cut("p1@mesh", "p2@mesh", "--for", "1h");
        p1.send(p2, "late");
        long start = System.nanoTime();

        // This rule replaces the first one. Do not wait for it to appear, because it may expire
        // before the test can see it.
        elsewhere.epmesh("cut", "p1@mesh", "p2@mesh", "--for", "3s").orFailUnlessLate();

        promised(Duration.ofSeconds(15))
                .untilAsserted(() -> assertThat(p2.seen()).isEqualTo("[late]"));
        assertThat(Duration.ofNanos(System.nanoTime() - start))
                .isGreaterThan(Duration.ofSeconds(3));
        for (Host host : hosts.all()) {
            eventually().untilAsserted(() -> checkNothingIsCutAt(host));
        }
    }

    /// While the peers restart, p1 keeps sending, so any brief gap in the cut would let a message
    /// through.
    @Test
    void cut_peersRestart_staysInForce() throws Exception {
        elsewhere.epmesh("cut", "p1@mesh", "p2@mesh", "--for", "ever");
        awaitCutAtAllHosts();
        p1.node()
                .eval(
                        "register(traffic, spawn(fun() -> (fun Next() -> receive stop -> ok after 100 ->"
                                + " catch {watch, 'p2@mesh'} ! passed, Next() end end)() end)).");
        eventually().untilAsserted(() -> checkCable(hosts.host(1), "waiting", "stall"));

        for (int number = 1; number <= 2; number++) {
            Host host = hosts.host(number);
            Peer peer = PEERS.get(number - 1);
            peer.kill();
            peer.restart();
            peer.awaitEpmd();
            eventually().untilAsserted(() -> checkAllAreKnownAt(host));
            assertThat(host.api("cables").findParents("low")).hasSize(1);
            eventually().untilAsserted(() -> checkCable(hosts.host(1), "waiting", "stall"));
        }
        checkNothingIsSeen();

        hosts.host(2).epmesh("fix", "--all").orFail();
        eventually().untilAsserted(() -> assertThat(p2.seen()).startsWith("[{up,p1@mesh},passed"));
        p1.node().eval("traffic ! stop.");
    }

    @Test
    void cableWhoseEndClosedWhileCut_isResetAtTheFix_neverReplayed() throws Exception {
        connectTicklessNodes();
        cut("p1@mesh", "p2@mesh");
        eventually().untilAsserted(() -> checkCable(hosts.host(1), "joined", "stall"));
        p1.send(p2, "stale");
        p1.node().eval("erlang:disconnect_node('p2@mesh').");
        eventually().untilAsserted(() -> checkCable(hosts.host(1), "broken", "stall"));
        throughout(WITHHELD, () -> assertThat(p2.seen()).isEqualTo("[]"));

        elsewhere.epmesh("fix", "--all").orFail();
        eventually()
                .untilAsserted(() ->
                        assertThat(p2.seen()).isEqualTo("[{down,p1@mesh,connection_closed}]"));
        p1.send(p2, "fresh");
        eventually()
                .untilAsserted(() ->
                        assertThat(p2.seen())
                                .isEqualTo(
                                        "[{down,p1@mesh,connection_closed},{up,p1@mesh},fresh]"));
    }

    private static void connectTicklessNodes() throws Exception {
        connect(p1, p2);
    }

    private static void connect(Watcher from, Watcher to) throws Exception {
        assertThat(from.node().reaches(to.node().fullName())).isTrue();
        for (Watcher watcher : List.of(from, to)) {
            eventually().untilAsserted(() -> assertThat(watcher.seen()).startsWith("[{up,"));
            watcher.forget();
        }
    }

    /// Cuts nodes that are connected, and waits until the rule is in force on all hosts.
    private static void cut(String... arguments) {
        elsewhere
                .epmesh(
                        Stream.concat(Stream.of("cut"), Stream.of(arguments))
                                .toArray(String[]::new))
                .orFailUnlessLate();
        awaitCutAtAllHosts();
    }

    private static void awaitWhileTicksPass(Action check) {
        eventually()
                .untilAsserted(() -> {
                    Ticks.passWhereStalled(hosts.all(), NODES);
                    check.run();
                });
    }

    private static void awaitCutAtAllHosts() {
        for (Host host : hosts.all()) {
            eventually()
                    .untilAsserted(
                            () -> assertThat(host.api("cables").findParents("low")).isNotEmpty());
        }
    }

    private static void checkNothingIsCutAt(Host host) {
        assertThat(host.api("cables").findParents("low"))
                .as("cuts as %s knows them", host)
                .isEmpty();
    }

    private static void checkNothingIsSeen() throws Exception {
        assertThat(p1.seen()).isEqualTo("[]");
        assertThat(p2.seen()).isEqualTo("[]");
    }

    private static void checkIslands() throws Exception {
        checkSeeEachOther(NODES.subList(0, 2));
        checkSeeEachOther(NODES.subList(2, 5));
    }

    /// Asserts that these nodes are all connected to each other, and to no other visible node.
    private static void checkSeeEachOther(List<ErlangNode> nodes) throws Exception {
        String all = nodes.stream().map(ErlangNode::fullName).toList().toString();
        for (ErlangNode node : nodes) {
            assertThat(node.eval("lists:sort([node() | nodes()])."))
                    .as("nodes that %s sees", node.fullName())
                    .isEqualTo(all.replace(" ", ""));
        }
    }

    /// Asserts the state and effect that a host's relay reports for the cable from p1 to p2.
    private static void checkCable(Host host, String state, String effect) {
        assertThat(cables(host))
                .as("cables of %s", host)
                .singleElement()
                .satisfies(cable -> {
                    assertThat(cable.path("state").asString()).isEqualTo(state);
                    assertThat(cable.findParents("effect").getFirst().path("effect").asString())
                            .isEqualTo(effect);
                });
    }

    private static List<JsonNode> cables(Host host) {
        Predicate<JsonNode> ofTicklessNodes =
                cable ->
                        cable.path("source").asString().equals("p1@mesh")
                                && cable.path("target").asString().equals("p2@mesh")
                                && cable.path("relay").asString().equals(host.name());
        return host.api("cables").findParents("source").stream().filter(ofTicklessNodes).toList();
    }
}
