package io.epmesh.chaos.scenarios.lookups;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.BridgeNetworks;
import io.epmesh.chaos.hosts.ErlangClient;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.MeshSession;
import io.epmesh.chaos.hosts.Peer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/// Reads the tables in the resource `who-reaches-what.md`, and tries each cell with real nodes.
///
/// The callers are on h1, whose relay is off. h2 has `relay = module`, and h4 `relay = all`. h5 and
/// h6 are their containers. h3 has Erlang's epmd, and no peer.
final class WhoReachesWhatTest {
    private static final String ON_PEERS_HOST = "It is only mapped, to the host of a peer";
    private static final String ELSEWHERE = "It is only mapped, and its host part resolves";
    private static final String NAMED_BY_HOST = "the name or address of the host";

    private static final List<Target> TARGETS =
            List.of(
                    new Target("It is registered", "a@h2", 2, Kind.REGISTERED),
                    new Target("It is registered", "b@alias2", 2, Kind.REGISTERED),
                    new Target("It is mapped, and also", "c@h2", 2, Kind.BOTH),
                    new Target("It is mapped, and also", "d@h3", 3, Kind.BOTH),
                    new Target("It is mapped, and also", "e@legacy", 3, Kind.BOTH),
                    new Target(ON_PEERS_HOST, "f@h2", 2, Kind.MAPPED),
                    new Target(ON_PEERS_HOST, "g@alias2", 2, Kind.MAPPED),
                    new Target(ON_PEERS_HOST, "h@10.213.77.2", 2, Kind.MAPPED),
                    new Target("It is only mapped, and only", "i@lost", 3, Kind.MAPPED),
                    new Target(ELSEWHERE, "j@h3", 3, Kind.MAPPED),
                    new Target(ELSEWHERE, "k@10.213.77.3", 3, Kind.MAPPED),
                    new Target(ELSEWHERE, "l@h2", 3, Kind.MAPPED),
                    new Target("Its name has the form", "m@mesh", 2, Kind.REGISTERED),
                    new Target("the container's host name", "n@c0ffee", 5, Kind.CONTAINER),
                    new Target("the container's host name", "o@h3", 5, Kind.CONTAINER),
                    new Target(NAMED_BY_HOST, "p@h2", 5, Kind.CONTAINER),
                    new Target(NAMED_BY_HOST, "q@alias4", 6, Kind.CONTAINER),
                    new Target(NAMED_BY_HOST, "r@10.213.77.4", 6, Kind.CONTAINER),
                    new Target("the container's IP address", "s@172.17.0.2", 5, Kind.CONTAINER));

    /// The host parts that the system does not resolve.
    private static final List<String> UNRESOLVED =
            List.of("alias2", "alias4", "legacy", "lost", "c0ffee");

    @TempDir private static Path files;
    private static Hosts hosts;
    private static Path ebin;
    private static final Map<String, ErlangNode> callers = new HashMap<>();

    enum Kind {
        REGISTERED,
        MAPPED,
        BOTH,
        CONTAINER
    }

    private enum ConnectionRoute {
        NONE,
        DIRECT,
        FORWARDED
    }

    /// @param row how its row of a table begins
    /// @param host the number of the host on which it runs
    record Target(String row, String node, int host, Kind kind) {
        int port() {
            return 9100 + node.charAt(0) - 'a';
        }

        String hostPart() {
            return node.substring(node.indexOf('@') + 1);
        }
    }

    @BeforeAll
    static void start() throws Exception {
        hosts = Hosts.start(6);
        ebin = ErlangClient.install(files.resolve("lib"));
        for (Host host : hosts.all()) {
            hosts.write(host, "resolv.conf", "nameserver 127.0.0.1\n");
        }
        BridgeNetworks.attach(host(2), host(5));
        BridgeNetworks.attach(host(4), host(6));
        host(3).run("epmd", "-daemon").orFail();
        Path key = files.resolve("mesh.pem");
        host(1).epmesh("keys", "new", key.toString()).orFail();
        List.of(peer(1, key, "off"), peer(2, key, "module"), peer(4, key, "all"))
                .forEach(Peer::awaitHttp);
        for (Target target : TARGETS) {
            launch(target).awaitStart();
            if (target.kind() == Kind.MAPPED || target.kind() == Kind.BOTH) {
                map(target);
            }
        }
        awaitKnown(host(1));
        awaitKnown(host(4));
    }

    @AfterAll
    static void stop() throws Exception {
        if (hosts != null) {
            hosts.keepLogs("WhoReachesWhatTest");
            hosts.close();
        }
    }

    @Test
    void tables_haveATargetForEachRow() throws IOException {
        assertThat(rows())
                .isNotEmpty()
                .allMatch(row ->
                        TARGETS.stream().anyMatch(it -> row.getFirst().startsWith(it.row())));
    }

    @ParameterizedTest
    @FieldSource("TARGETS")
    void target_isReachedAsItsRowSays(Target target) throws Exception {
        List<List<String>> rows =
                rows().stream().filter(it -> it.getFirst().startsWith(target.row())).toList();
        assertThat(rows).hasSize(1);
        List<String> cells = rows.getFirst();
        List<String> erlWithClient =
                List.of("erl", "-pa", "" + ebin, "-epmd_module", "epmesh_epmd");
        List<String> erlWithEnv = List.of("env", "ERL_INETRC=" + data(host(1), "inetrc"), "erl");

        check(caller("plain", 1, List.of("erl"), target), target, cells.get(1));
        check(caller("env", 1, erlWithEnv, target), target, cells.get(2));
        List<String> erlWithForward =
                List.of("env", "ERL_INETRC=" + data(host(1), "inetrc.forward"), "erl");
        check(caller("forward", 1, erlWithForward, target), target, cells.get(3));
        int clientHost = target.kind() == Kind.CONTAINER ? 4 : 1;
        check(caller("client", clientHost, erlWithClient, target), target, cells.get(4));
    }

    @ParameterizedTest
    @CsvSource({
        "c@h2, , false",
        "d@h3, , false",
        "e@legacy, --client --forward, true",
        "f@h2, , true",
        "g@alias2, --client, true",
        "i@lost, --client --forward, true",
        "j@h3, --client, true"
    })
    void addNode_saysWhatIsLeftToDo(String node, @Nullable String options, boolean namesFlag) {
        Target target =
                TARGETS.stream().filter(it -> it.node().equals(node)).findFirst().orElseThrow();
        String place = host(target.host()).address() + ":" + target.port();
        List<String> expected = new ArrayList<>(List.of("added " + node));
        Stream.ofNullable(options)
                .flatMap(it -> Stream.of(it.split(" ")))
                .forEach(option -> expected.add("epmesh env " + option));
        if (namesFlag) {
            expected.add("'-hidden'");
        }
        eventually() // retry, because add-node takes a slow epmd to be absent
                .untilAsserted(() ->
                        assertThat(host(1).epmesh("add-node", node, place).orFail().out())
                                .containsSubsequence(expected)
                                .hasLineCount(expected.size()));
    }

    private static void check(ErlangNode caller, Target target, String cell) throws Exception {
        ConnectionRoute expected = promised(cell, target);
        String what = "%s to %s: %s".formatted(caller.name(), target.node(), cell);
        if (expected == ConnectionRoute.NONE) {
            assertThat(taken(caller, target)).as(what).isEqualTo(expected);
        } else {
            eventually()
                    .untilAsserted(
                            () -> assertThat(taken(caller, target)).as(what).isEqualTo(expected));
        }
    }

    private static ConnectionRoute promised(String cell, Target target) {
        boolean isResolved = !UNRESOLVED.contains(target.hostPart());
        boolean isRelayed = target.host() == 6;
        boolean holds =
                (!cell.contains("the system resolves") || isResolved != cell.contains("unless"))
                        && (!cell.contains("`relay = all`") || isRelayed);
        if (cell.equals("not reachable") || !holds) {
            return ConnectionRoute.NONE;
        }
        assertThat(cell).matches("(directly|through).*");
        return cell.startsWith("directly") ? ConnectionRoute.DIRECT : ConnectionRoute.FORWARDED;
    }

    /// Makes a new connection, and returns whether it failed, was direct or was forwarded.
    private static ConnectionRoute taken(ErlangNode caller, Target target) throws Exception {
        caller.eval("disconnect_node('%s').".formatted(target.node()));
        if (!caller.reaches(target.node())) {
            return ConnectionRoute.NONE;
        }
        String own =
                "{{%s},%d}"
                        .formatted(host(target.host()).address().replace('.', ','), target.port());
        String dialled =
                caller.eval("net_kernel:node_info('%s', address).".formatted(target.node()));
        assertThat(dialled).startsWith("{ok,");
        return dialled.contains(own) ? ConnectionRoute.DIRECT : ConnectionRoute.FORWARDED;
    }

    /// The cells of both tables, without their headers.
    private static List<List<String>> rows() throws IOException {
        Path tables = Peer.ROOT.resolve("chaos-tests/src/test/resources/who-reaches-what.md");
        return Files.readAllLines(tables).stream()
                .filter(line -> line.startsWith("| ") && !line.contains("| from a node"))
                .map(line -> Stream.of(line.substring(1).split("\\|")).map(String::strip).toList())
                .toList();
    }

    private static Peer peer(int number, Path key, String relay) throws IOException {
        Host host = host(number);
        return Peer.withKey(
                host,
                key,
                List.of(host(1), host(2), host(4)),
                "host-name = %s,alias%d,%s".formatted(host.name(), number, host.address()),
                "advertise = " + host.address(),
                "mesh-host = mesh,mesh.local",
                "relay = " + relay,
                BridgeNetworks.ALLOW);
    }

    private static ErlangNode launch(Target target) throws IOException {
        List<String> erl =
                switch (target.kind()) {
                    case REGISTERED, BOTH -> List.of("erl");
                    // Nothing listens at port 1, so the node registers nowhere.
                    case MAPPED ->
                            List.of(
                                    "env",
                                    "ERL_EPMD_PORT=1",
                                    "erl",
                                    "-erl_epmd_port",
                                    "" + target.port());
                    case CONTAINER -> BridgeNetworks.erl(ebin);
                };
        return ErlangNode.launchWith(
                erl, host(target.host()), target.node(), target.port(), "-connect_all", "false");
    }

    private static void map(Target target) {
        host(1).call(() -> {
            try (MeshSession session = MeshSession.open().authorized()) {
                session.add(target.node(), host(target.host()).address(), target.port());
                return target;
            }
        });
    }

    /// Waits until a peer knows all targets, so that a later failure is not just propagation delay.
    private static void awaitKnown(Host host) {
        eventually()
                .untilAsserted(() -> {
                    assertThat(host.api("names").findValuesAsString("node"))
                            .containsAll(TARGETS.stream().map(Target::node).toList());
                    assertThat(data(host, "hosts.forward"))
                            .content()
                            .contains("alias2", "legacy", "lost", "c0ffee");
                });
    }

    /// Starts a caller when it is first needed. The caller uses long names if the target does.
    private static ErlangNode caller(String kind, int number, List<String> erl, Target target)
            throws Exception {
        Host host = host(number);
        boolean isLong = target.hostPart().contains(".");
        String name = isLong ? kind + "_long@" + host.address() : kind + "@" + host.name();
        if (!callers.containsKey(name)) {
            int port = 9200 + callers.size();
            ErlangNode node = ErlangNode.launchWith(erl, host, name, port, "-connect_all", "false");
            node.awaitStart();
            callers.put(name, node);
        }
        return Objects.requireNonNull(callers.get(name));
    }

    private static Path data(Host host, String file) {
        return host.directory().resolve("data").resolve(file);
    }

    private static Host host(int number) {
        return hosts.host(number);
    }
}
