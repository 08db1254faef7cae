package io.epmesh.chaos.scenarios.epmd;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.SavedNodes;
import io.epmesh.chaos.hosts.Timed;
import io.epmesh.chaos.hosts.Timing;
import io.epmesh.chaos.hosts.TlsMesh;
import io.epmesh.chaos.hosts.Workplace;
import io.epmesh.chaos.scenarios.epmd.DropInNode.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/// Tests that a peer is a drop-in replacement for epmd. Whatever happens to the peer, every kind of
/// node must stay alive and reachable, and log the same as with epmd.
///
/// The tests form a table with a row for each kind of node, and a column for each thing that
/// happens to the peer. Each column has its own host, and all columns run at once.
@Timed
final class DropInTest {
    private static final Map<Column, Peer> PEERS = new EnumMap<>(Column.class);
    private static final Map<Cell, DropInNode> NODES = new HashMap<>();
    private static final Map<Kind, List<String>> LOGGED_WITH_EPMD = new EnumMap<>(Kind.class);

    /// The extra lines that each embedded release logged until the peer had probed it for its name.
    /// The manual allows such errors if the boot takes more than a second, so they fail the test
    /// only in the timing run on an idle machine.
    private static final Map<Cell, List<String>> LOGGED_WHILE_BOOTING = new HashMap<>();

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static TlsMesh mesh;

    enum Column {
        REGISTERS(1),
        PEER_RETURNS(2),
        TAKEOVER(3),
        PEER_STAYS_DEAD(4),
        /// Like `PEER_STAYS_DEAD`, but with `ask-nodes = false`.
        NEVER_ASKED(5);

        private final int host;

        Column(int host) {
            this.host = host;
        }

        Host host() {
            return mesh.host(host);
        }

        boolean isOrphaned() {
            return this == PEER_STAYS_DEAD || this == NEVER_ASKED;
        }
    }

    private record Cell(Kind kind, Column column) {}

    private static Host verifier() {
        return mesh.host(6);
    }

    private static Host withEpmd() {
        return mesh.host(7);
    }

    @BeforeAll
    static void playAllColumns() throws Exception {
        mesh = new TlsMesh(7);
        mesh.newKey("own.pem");
        DropInNode.makeRelease(mesh.shared("."));
        startRegistries();
        startNodes();
        ErlangNode paused = ErlangNode.start(Column.PEER_RETURNS.host(), "paused", 9300);

        start(Column.TAKEOVER, "takeover = true").awaitHttp();
        for (Column column : Column.values()) {
            awaitProbed(column);
            List<String> lines = new ArrayList<>(node(Kind.EMBEDDED_RELEASE, column).logged());
            lines.removeAll(Objects.requireNonNull(LOGGED_WITH_EPMD.get(Kind.EMBEDDED_RELEASE)));
            LOGGED_WHILE_BOOTING.put(new Cell(Kind.EMBEDDED_RELEASE, column), lines);
        }
        runDoctor(Column.REGISTERS);
        runDoctor(Column.NEVER_ASKED);

        SavedNodes.await(Column.PEER_RETURNS.host(), paused.name());
        Column.PEER_RETURNS.host().signal("STOP", paused.process());
        peer(Column.PEER_RETURNS).kill();
        peer(Column.PEER_RETURNS).restart();
        peer(Column.NEVER_ASKED).kill();
        killPeerAndAwaitTwoVerifications(Column.PEER_STAYS_DEAD);
        runChecksOnMappedOrphan();
        peer(Column.PEER_RETURNS).awaitHttp();
        awaitProbed(Column.PEER_RETURNS);
        awaitCheckOfAdopted(Column.PEER_RETURNS.host(), paused);
    }

    /// Waits until the peer has run its periodic check of adopted nodes. The paused node cannot
    /// register again, so only that check can remove it after it is killed.
    private static void awaitCheckOfAdopted(Host host, ErlangNode paused) {
        assertThat(entry(host, paused.fullName()).path("source").asString()).isEqualTo("adopted");
        paused.kill();
        awaitGone(host, paused);
    }

    /// Starts the peers and epmds. The verifier, the peer that checks the nodes of dead peers, has
    /// no node certificate. The TLS nodes of all hosts use the certificate of h1.
    private static void startRegistries() throws IOException {
        start(Column.REGISTERS, "host-name = h1,h2,h3,h4,h5,h7");
        start(Column.PEER_RETURNS, "");
        start(Column.PEER_STAYS_DEAD, "");
        start(Column.NEVER_ASKED, "ask-nodes = false");
        Peer.withKey(verifier(), mesh.shared("mesh.pem"), List.of(verifier())).awaitHttp();
        PEERS.values().forEach(Peer::awaitHttp);
        for (Host host : List.of(Column.TAKEOVER.host(), withEpmd())) {
            host.run("epmd", "-daemon").orFail();
            eventually().untilAsserted(() -> host.epmdOf("127.0.0.1").names());
        }
    }

    private static Peer start(Column column, String setting) throws IOException {
        List<Host> join = List.of(column.isOrphaned() ? verifier() : column.host());
        Path key = mesh.shared("mesh.pem");
        PEERS.put(column, Peer.withKey(column.host(), key, join, "node-tls = true", setting));
        return peer(column);
    }

    /// Starts the nodes one at a time, so that they do not slow down each other's boot.
    private static void startNodes() throws IOException {
        for (Kind kind : Kind.values()) {
            for (Column column : Column.values()) {
                NODES.put(new Cell(kind, column), started(kind, column.host()));
            }
            DropInNode control = started(kind, withEpmd());
            control.call().orFail();
            LOGGED_WITH_EPMD.put(kind, control.logged());
            control.process().destroyForcibly();
        }
    }

    private static DropInNode started(Kind kind, Host host) throws IOException {
        DropInNode node = DropInNode.launch(kind, host);
        node.awaitStart();
        return node;
    }

    /// Waits until the peer has probed the last node for its name. With `ask-nodes = false`, waits
    /// only until that node is listed.
    private static void awaitProbed(Column column) {
        String expected = column == Column.NEVER_ASKED ? "assumed" : "verified";
        DropInNode last = node(Kind.EMBEDDED_RELEASE, column);
        eventually()
                .untilAsserted(() ->
                        assertThat(entry(column.host(), last.fullName()).path("hostIs").asString())
                                .isEqualTo(expected));
    }

    private static void runDoctor(Column column) {
        Host host = column.host();
        String config = host.directory().resolve("epmesh.conf").toString();
        Kind kind = column == Column.NEVER_ASKED ? Kind.ALLOW_LIST : Kind.C_ONCE;
        String node = node(kind, column).fullName();
        assertThat(host.epmesh("doctor", "--config", config).out())
                .containsPattern("not checked.*c_once");
        assertThat(host.epmesh("doctor", node).orFail().out()).contains("was not checked, since");
    }

    /// Overrides an orphaned C node's registration with a mapping, which has no node type. `doctor`
    /// and `diagnose` must still avoid probing the C node.
    private static void runChecksOnMappedOrphan() throws Exception {
        String node = node(Kind.C_ONCE, Column.PEER_STAYS_DEAD).fullName();
        verifier()
                .epmesh(
                        "add-node",
                        node,
                        entry(verifier(), node).path("port").asString(),
                        "--override")
                .orFail();
        assertThat(verifier().epmesh("doctor", node).out()).contains("was not checked, since");
        assertThat(verifier().epmesh("doctor").out()).isNotEmpty();
        Workplace workplace = Workplace.of(verifier());
        workplace.installClient();
        try (ErlangNode caller =
                ErlangNode.shell(
                        workplace,
                        "erl -sname caller -start_epmd false -epmd_module epmesh_epmd",
                        "caller")) {
            caller.awaitStart();
            assertThat(caller.eval("epmesh:diagnose(%s).".formatted(node))).contains("not_beam");
        }
        verifier().epmesh("remove-node", node).orFail();
    }

    /// Kills the peer, and waits until the verifier has checked its orphaned nodes twice. Two extra
    /// nodes are killed one after the other. The withdrawal of each proves one round of checks.
    private static void killPeerAndAwaitTwoVerifications(Column column) throws Exception {
        List<ErlangNode> doomed =
                List.of(
                        ErlangNode.start(column.host(), "first", 9300),
                        ErlangNode.start(column.host(), "second", 9301));
        eventually().untilAsserted(() -> doomed.forEach(it -> entry(verifier(), it.fullName())));
        peer(column).kill();
        for (ErlangNode node : doomed) {
            node.kill();
            awaitGone(verifier(), node);
        }
    }

    private static void awaitGone(Host at, ErlangNode node) {
        eventually()
                .untilAsserted(() ->
                        assertThat(names(at))
                                .noneMatch(it -> it.path("name").asString().equals(node.name())));
    }

    @AfterAll
    static void close() throws IOException {
        if (mesh != null) {
            mesh.hosts().keepLogs("DropInTest");
            mesh.close();
        }
    }

    static Stream<Arguments> cells() {
        return Stream.of(Kind.values())
                .flatMap(kind -> Stream.of(Column.values()).map(it -> Arguments.of(kind, it)));
    }

    @ParameterizedTest(name = "{0}, {1}")
    @MethodSource("cells")
    void node_livesIsReachedAndLogsAsWithEpmd(Kind kind, Column column) throws Exception {
        DropInNode node = node(kind, column);
        assertThat(node.process().isAlive()).as("alive, after %s", node.logged()).isTrue();

        if (column.isOrphaned()) {
            JsonNode entry = entry(verifier(), node.fullName());
            assertThat(entry.path("state").asString()).isEqualTo("orphaned");
            node.callAt(Integer.parseInt(entry.path("port").asString())).orFail();
        } else {
            node.call().orFail();
        }

        List<String> logged = new ArrayList<>(node.logged());
        if (kind == Kind.ALLOW_LIST && column != Column.NEVER_ASKED) {
            // The manual documents this log line, which a peer can avoid only by not probing the
            // node. The line may repeat, because the peer probes again if the refusal arrives late.
            logged.stream()
                    .filter(it -> it.matches(".*disallowed node .*epmesh-.*"))
                    .limit(Timing.DECIDES ? 1 : Long.MAX_VALUE)
                    .toList()
                    .forEach(logged::remove);
        }
        if (!Timing.DECIDES) {
            LOGGED_WHILE_BOOTING
                    .getOrDefault(new Cell(kind, column), List.of())
                    .forEach(logged::remove);
        }
        assertThat(logged).isEqualTo(LOGGED_WITH_EPMD.get(kind));
    }

    private static Peer peer(Column column) {
        return Objects.requireNonNull(PEERS.get(column));
    }

    private static DropInNode node(Kind kind, Column column) {
        return Objects.requireNonNull(NODES.get(new Cell(kind, column)));
    }

    private static List<JsonNode> names(Host at) {
        return at.api("names?scope=mesh").findParents("node");
    }

    private static JsonNode entry(Host at, String node) {
        return names(at).stream()
                .filter(it -> it.path("node").asString().equals(node))
                .findFirst()
                .orElseThrow(() -> new AssertionError(at + " does not list " + node));
    }
}
