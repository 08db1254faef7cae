package io.epmesh.chaos.scenarios.cluster;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static io.epmesh.chaos.scenarios.cluster.ClusterHosts.MODULE;
import static io.epmesh.chaos.scenarios.cluster.ClusterHosts.SHOP;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.ErlangNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Nodes that step out of their cluster, start outside it, or wait for it.
final class DrainTest {
    /// Starts a process that records which nodes come and go.
    private static final String RECORD =
            """
            register(seen, spawn(fun() -> net_kernel:monitor_nodes(true), \
            timer:sleep(infinity) end)).\
            """;

    private static final String SEEN = "element(2, process_info(whereis(seen), messages)).";

    /// Uses `global`, `pg` and Mnesia until the node ends.
    private static final String LOAD =
            """
            pg:start(pg), spawn(fun() -> (fun Next(N) -> \
            global:register_name(node(), self()), global:unregister_name(node()), \
            pg:join(group, self()), pg:leave(group, self()), \
            mnesia:transaction(fun() -> mnesia:write({rows, node(), N}) end), \
            timer:sleep(5), Next(N + 1) end)(0) end), ok.\
            """;

    @ParameterizedTest
    @EnumSource
    void drain_underLoad_disturbsNoOtherNode_andLastsThroughARestartOfThePeer(Otp otp)
            throws Exception {
        try (ClusterHosts hosts = new ClusterHosts(otp)) {
            hosts.startPeers();
            List<ErlangNode> others = new ArrayList<>();
            for (int host : List.of(1, 2, 4)) {
                others.add(hosts.start(host, "shop", SHOP, MODULE));
            }
            ErlangNode node = hosts.start(3, "shop", SHOP, MODULE);
            hosts.awaitStates(1, states("whole"));
            createTable(node);
            for (ErlangNode other : others) {
                assertThat(other.eval(RECORD)).isEqualTo("true");
                assertThat(other.eval(LOAD)).isEqualTo("ok");
            }
            assertThat(node.eval(LOAD)).isEqualTo("ok");

            assertThat(node.eval("{mnesia:stop(), epmesh:drain(), nodes()}."))
                    .isEqualTo("{stopped,ok,[]}");
            hosts.awaitStates(1, states("drained"));
            assertThat(others.getFirst().eval("nodes().")).doesNotContain("shop@h3");
            String write = "mnesia:transaction(fun() -> mnesia:write({rows, meanwhile, 1}) end).";
            assertThat(others.getFirst().eval(write)).isEqualTo("{atomic,ok}");
            hosts.peer(3).kill();
            hosts.awaitStates(1, states("unknown"));
            hosts.peer(3).restart();
            hosts.awaitStates(1, states("drained"));
            ErlangNode shell = hosts.start(2, "shell", "", MODULE + " -hidden");
            assertThat(shell.eval("rpc:call(shop@h3, erlang, nodes, []).")).isEqualTo("[]");
            for (ErlangNode other : others) {
                assertThat(other.eval(SEEN)).isEqualTo("[{nodedown,shop@h3}]");
            }

            assertThat(shell.eval("rpc:call(shop@h3, epmesh, undrain, []).")).isEqualTo("ok");
            hosts.awaitStates(1, states("whole"));
            String read =
                    "mnesia:start(), mnesia:wait_for_tables([rows], infinity),"
                            + " mnesia:dirty_read(rows, meanwhile).";
            assertThat(node.eval(read)).isEqualTo("[{rows,meanwhile,1}]");
            for (ErlangNode other : others) {
                assertThat(other.eval(SEEN)).isEqualTo("[{nodedown,shop@h3},{nodeup,shop@h3}]");
            }
        }
    }

    private static Map<String, String> states(String ofH3) {
        return Map.of("shop@h1", "whole", "shop@h2", "whole", "shop@h3", ofH3, "shop@h4", "whole");
    }

    private static void createTable(ErlangNode node) throws Exception {
        String create =
                """
                All = [node() | nodes()], ok = mnesia:create_schema(All), \
                rpc:multicall(mnesia, start, []), mnesia:create_table(rows, [{disc_copies, All}]).\
                """;
        assertThat(node.eval(create)).isEqualTo("{atomic,ok}");
    }

    /// The sender has no client, so nothing tells it that the node drains. Nor can it reach the
    /// container's epmd. If both dial at once, the greater name's attempt is kept, so that must be
    /// the container's.
    @ParameterizedTest
    @EnumSource
    void drain_whileANodeKeepsSending_separatesNoOthers_andSaysThatItIsConnected(Otp otp)
            throws Exception {
        try (ClusterHosts hosts = new ClusterHosts(otp)) {
            hosts.startPeers();
            ErlangNode node = hosts.start(3, "shop", SHOP + " EPMESH_DRAINED=false", MODULE);
            List<ErlangNode> others =
                    List.of(
                            hosts.start(1, "shop", "", ""),
                            hosts.start(2, "shop", SHOP, MODULE),
                            hosts.start(4, "shopz", SHOP, MODULE));
            for (ErlangNode other : others) {
                eventually().until(() -> other.eval("length(nodes()).").equals("3"));
                other.eval("global:sync(), " + RECORD);
            }
            others.getFirst()
                    .eval("spawn(fun Next() -> {x, shop@h3} ! hi, timer:sleep(20), Next() end).");

            assertThat(node.eval("{epmesh:drain(), erlang:get_cookie()}.")).isEqualTo("{ok,chaos}");

            eventually().until(() -> node.eval("length(nodes()).").equals("3"));
            eventually()
                    .untilAsserted(() ->
                            assertThat(hosts.host(1).epmesh("cluster").out())
                                    .containsPattern("shop@h3 +drained +connected"));
            for (ErlangNode other : others) {
                assertThat(other.eval(SEEN)).doesNotContainPattern("h[124]");
            }
            assertThat(node.eval("os:getenv(\"EPMESH_DRAINED\").")).isEqualTo("false");
        }
    }

    @Test
    void settings_startANodeDrained_orHoldItsBoot() throws Exception {
        try (ClusterHosts hosts = new ClusterHosts(Otp.INSTALLED)) {
            hosts.startPeers();
            String wait = SHOP + " EPMESH_WAIT_NODES=2 EPMESH_WAIT_SECONDS=";
            ErlangNode first = hosts.start(1, "shop", wait + 1, MODULE);
            assertThat(first.logged()).anyMatch(it -> it.contains("after waiting 1 s"));
            first.eval(RECORD);
            ErlangNode held = hosts.launch(2, "shop", wait + 600, MODULE);
            ErlangNode drained = hosts.start(3, "shop", wait + "600 EPMESH_DRAINED=true", MODULE);
            hosts.awaitStates(
                    1, Map.of("shop@h1", "whole", "shop@h2", "whole", "shop@h3", "drained"));
            assertThat(first.eval(SEEN)).isEqualTo("[{nodeup,shop@h2}]");
            assertThat(held.toString()).doesNotContain("=>");

            assertThat(drained.eval("epmesh:undrain().")).isEqualTo("ok");
            held.awaitStart();
            assertThat(held.eval("lists:sort(nodes()).")).isEqualTo("[shop@h1,shop@h3]");

            assertThat(drained.eval("epmesh:drain().")).isEqualTo("ok");
            drained.kill();
            eventually().until(() -> !hosts.states(3).containsKey("shop@h3"));
            ErlangNode _ = hosts.start(3, "shop", "", "");
            eventually().until(() -> first.eval("length(nodes()).").equals("2"));

            assertThat(hosts.startMember("").eval("epmesh:drain()."))
                    .contains("not_allowed", "Run a peer on its host");
        }
    }

    /// The node registers through Erlang's own epmd module, as with libcluster's strategy.
    @Test
    void drain_withoutTheEpmdModule_isKnownToOtherHosts() throws Exception {
        try (ClusterHosts hosts = new ClusterHosts(Otp.INSTALLED)) {
            hosts.startPeers();
            ErlangNode other = hosts.start(1, "shop", SHOP, MODULE);
            ErlangNode node = hosts.start(2, "shop", "", "-epmesh auto_connect true");
            assertThat(node.eval("application:ensure_all_started(epmesh).")).startsWith("{ok,");
            hosts.awaitStates(3, Map.of("shop@h1", "whole", "shop@h2", "whole"));

            assertThat(node.eval("epmesh:drain().")).isEqualTo("ok");
            hosts.awaitStates(3, Map.of("shop@h1", "whole", "shop@h2", "drained"));
            assertThat(other.eval("nodes().")).isEqualTo("[]");

            assertThat(node.eval("{epmesh:undrain(), nodes()}.")).isEqualTo("{ok,[shop@h1]}");
            hosts.awaitStates(3, Map.of("shop@h1", "whole", "shop@h2", "whole"));
        }
    }
}
