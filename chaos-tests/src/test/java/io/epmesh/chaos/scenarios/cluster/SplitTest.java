package io.epmesh.chaos.scenarios.cluster;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static io.epmesh.chaos.hosts.Polling.throughout;
import static io.epmesh.chaos.scenarios.cluster.ClusterHosts.MODULE;
import static io.epmesh.chaos.scenarios.cluster.ClusterHosts.SHOP;
import static io.epmesh.chaos.scenarios.cluster.ClusterHosts.port;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Finished;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The states that nodes report, as operators see them.
final class SplitTest {
    private static final String NO_GUARD = " -kernel prevent_overlapping_partitions false";

    @ParameterizedTest
    @EnumSource
    void faults_whileAllPeersAgree_areReportedEverywhere(Otp otp) throws Exception {
        try (ClusterHosts hosts = new ClusterHosts(otp)) {
            hosts.startPeers();
            reject(hosts, 1, 2, 9001);
            reject(hosts, 2, 1, 9001);
            reject(hosts, 5, 3, 9100);
            reject(hosts, 3, 5, 9001);
            ErlangNode _ = hosts.startMember(NO_GUARD);
            for (int host = 1; host <= 4; host++) {
                ErlangNode _ = hosts.start(host, "shop", SHOP, MODULE + port(9001) + NO_GUARD);
            }
            ErlangNode _ = hosts.start(1, "db", "EPMESH_AUTO_CONNECT='db@*'", MODULE);
            ErlangNode other =
                    hosts.start(
                            2, "db", "EPMESH_AUTO_CONNECT='db@*'", MODULE + " -setcookie other");
            ErlangNode _ = hosts.start(3, "web", "EPMESH_AUTO_CONNECT='wbe@*'", MODULE);

            hosts.awaitStates(
                    3,
                    Map.of(
                            "shop@h1", "split shop@h2",
                            "shop@h2", "split shop@h1",
                            "shop@h3", "split shop@h5",
                            "shop@h4", "whole",
                            "db@h1", "split db@h2",
                            "db@h2", "split db@h1",
                            "web@h3", "alone"));
            checkReports(hosts);

            hosts.peer(2).kill();
            eventually().until(() -> "unknown".equals(hosts.states(1).get("db@h2")));
            hosts.peer(2).restart();
            eventually().until(() -> "split db@h1".equals(hosts.states(1).get("db@h2")));
            assertThat(hosts.splitEvents(1)).noneMatch(it -> it.contains("split-over node=db@h1"));

            hosts.host(1).dropNothing();
            hosts.host(2).dropNothing();
            other.kill();
            hosts.peer(3).kill();
            hosts.awaitStates(
                    1,
                    Map.of(
                            "shop@h1", "whole",
                            "shop@h2", "whole",
                            "shop@h3", "unknown",
                            "shop@h4", "whole",
                            "db@h1", "alone",
                            "web@h3", "unknown"));
            assertThat(hosts.host(1).epmesh("cluster").exit()).isZero();
            assertThat(hosts.splitEvents(1))
                    .anyMatch(it -> it.contains("split-over") && it.contains("shop@h2"));
        }
    }

    private static void checkReports(ClusterHosts hosts) throws Exception {
        Finished shop = hosts.host(3).epmesh("cluster", "shop@*");
        assertThat(shop.exit()).isOne();
        assertThat(shop.out())
                .containsPattern("shop@h1 +split +unreachable +shop@h2")
                .doesNotContain("db@");
        assertThat(hosts.host(3).epmesh("cluster", "web@*", "--format=json").orFail().out())
                .contains("\"cluster\":{\"state\":\"alone\"}");
        eventually()
                .untilAsserted(() ->
                        assertThat(hosts.host(3).epmesh("cluster", "db@*").out())
                                .containsPattern("db@h1 +split +cookie +db@h2"));
        eventually()
                .untilAsserted(() ->
                        assertThat(hosts.host(3).epmesh("status").orFail().out().strip())
                                .endsWith("; nodes: 1 whole, 5 split, 1 alone"));
        assertThat(hosts.host(1).epmesh("doctor").out())
                .contains("shop@h1 is not connected to shop@h2");
        assertThat(hosts.host(1).get("/metrics"))
                .contains(
                        "epmesh_cluster_nodes{state=\"split\"} 2",
                        "epmesh_cluster_nodes{state=\"whole\"} 1");
        assertThat(hosts.splitEvents(3)).anyMatch(it -> it.contains("shop@h1"));
    }

    /// Here `global` ends the connections of the third node again and again.
    @Tag("timing")
    @ParameterizedTest
    @EnumSource
    void firewall_withTheGuardOfGlobal_isOneSplitOfEachEnd(Otp otp) throws Exception {
        try (ClusterHosts hosts = new ClusterHosts(otp)) {
            hosts.startPeers();
            String flags = MODULE + port(9001) + "-kernel net_ticktime 4";
            for (int host = 1; host <= 3; host++) {
                hosts.launch(host, "shop", SHOP, flags).awaitStart();
            }
            Map<String, String> whole =
                    Map.of("shop@h1", "whole", "shop@h2", "whole", "shop@h3", "whole");
            hosts.awaitStates(3, whole);

            hosts.host(1).dropPortFrom(hosts.host(2), 9001);
            hosts.host(2).dropPortFrom(hosts.host(1), 9001);
            Map<String, String> split =
                    Map.of(
                            "shop@h1", "split shop@h2",
                            "shop@h2", "split shop@h1",
                            "shop@h3", "whole");
            hosts.awaitStates(3, split);
            throughout(Duration.ofSeconds(60), () -> assertThat(hosts.states(3)).isEqualTo(split));
            hosts.host(1).dropNothing();
            hosts.host(2).dropNothing();

            hosts.awaitStates(3, whole);
            assertThat(hosts.splitEvents(3)).hasSize(4);
        }
    }

    @Tag("timing")
    @ParameterizedTest
    @EnumSource
    void fortyNodes_startTogetherAndAreReplaced_reportNoSplit(Otp otp) throws Exception {
        try (ClusterHosts hosts = new ClusterHosts(otp)) {
            hosts.startPeers();
            List<ErlangNode> nodes = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                nodes.add(hosts.launch(1 + i % 3, "shop" + i, SHOP, MODULE));
            }
            for (ErlangNode node : nodes) {
                node.awaitStart();
            }
            awaitWhole(hosts, 40);

            for (int i = 0; i < 40; i++) {
                ErlangNode old = nodes.get(i);
                hosts.host(1 + i % 3).signal("TERM", old.process());
                old.process().waitFor();
                String name = i % 2 == 0 ? old.name() : "shop_next" + i;
                hosts.launch(1 + i % 3, name, SHOP, MODULE).awaitStart();
            }

            awaitWhole(hosts, 40);
            assertThat(hosts.splitEvents(1)).isEmpty();
        }
    }

    private static void awaitWhole(ClusterHosts hosts, int count) {
        eventually()
                .untilAsserted(() ->
                        assertThat(hosts.states(1).values()).hasSize(count).containsOnly("whole"));
    }

    private static void reject(ClusterHosts hosts, int at, int from, int port) {
        String rule =
                "iptables -w -I INPUT -s %s -p tcp --dport %d -j REJECT --reject-with tcp-reset"
                        .formatted(hosts.host(from).address(), port);
        hosts.host(at).run(rule.split(" ")).orFail();
    }
}
