package io.epmesh.chaos.scenarios.mesh;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.manual.Recipe;
import io.epmesh.chaos.manual.RecipeRun;
import io.epmesh.chaos.manual.Section;
import java.nio.file.Files;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests `add-node` and connections to mapped nodes over each JGroups stack that we ship. Each of
/// h1 to h3 has a peer and an ordinary node. The nodes of h4 do not register, so they can be found
/// only through a mapping.
final class StacksTest {
    /// With their long names, these make a state of more than 3 MiB.
    private static final int MANY_MAPPINGS = 14_000;

    @SuppressWarnings("NullAway.Init") // set before each test
    private Hosts hosts;

    @SuppressWarnings("NullAway.Init") // set before each test
    private RecipeRun run;

    private String stack = "";
    private String flags = "";
    private int targets;

    /// Leaves h1 with a mapping that was added over the default stack.
    @BeforeEach
    void start() throws Exception {
        hosts = Hosts.start(4);
        run = new RecipeRun(hosts);
        follow(
                """
                h1$ epmesh keys new mesh.pem && for to in h2 h3 h4; do scp mesh.pem $to:; done
                h1$ epmesh start --key-file mesh.pem --join h1
                """);
        mapNewTarget(1);
        follow("h1$ ^C");
    }

    @AfterEach
    void close() throws Exception {
        if (hosts != null) {
            hosts.keepLogs("StacksTest-" + stack);
            hosts.close();
        }
    }

    @Test
    void tcp_carriesMappingsThroughFaults_onlyToPeersWithTheKey() throws Exception {
        run.follow(Section.JGROUPS_TCP.read());
        mappingsWorkOver("tcp", "--key-file mesh.pem --join h1", 3);
        peer_withAnotherKey_getsNothing();
        peer_thatLeaves_isListedAsLeft();
    }

    @Test
    void udp_carriesMappingsThroughFaults() throws Exception {
        mappingsWorkOver("udp", "--insecure-gossip", 1, 2, 3);
        peer_thatLeaves_isListedAsLeft();
        newPeer_getsALargeState();
    }

    @Test
    void tunnel_carriesMappingsThroughFaults_onlyToPeersWithTheKey() throws Exception {
        run.follow(Section.JGROUPS_ROUTER.read());
        mappingsWorkOver("tunnel", "--key-file mesh.pem --join h3:12001", 2, 3);
        peer_withAnotherKey_getsNothing();
        peer_thatLeaves_isListedAsLeft();
        newPeer_getsALargeState();
    }

    /// @param withoutPeer the hosts on which the manual's recipe has not already started a peer
    private void mappingsWorkOver(String name, String options, int... withoutPeer)
            throws Exception {
        stack = name;
        flags = "--gossip-stack %s %s".formatted(name, options);
        for (int host : withoutPeer) {
            startPeer(host);
        }
        for (int host = 1; host <= 3; host++) {
            follow("h%d$ eval \"$(epmesh env --forward)\"".formatted(host));
            follow("h%1$d$ erl -sname n%1$d -connect_all false".formatted(host));
        }
        reachLastTarget(2);
        follow(
                """
                h2$ epmesh doctor || true
                ok gossip-stack: %s runs …GMS…
                ok JGroups' view: h…, h…, h…
                """
                        .formatted(name));
        killedPeers_getWhatTheyMissed();
        partitionedPeer_afterTheHeal_propagatesItsWrites();
    }

    private void killedPeers_getWhatTheyMissed() throws Exception {
        for (int host = 1; host <= 3; host++) {
            int next = host % 3 + 1;
            awaitState(next, host, "up");
            run.killPeer(hosts.host(host));
            mapNewTarget(next);
            awaitState(next, host, "orphaned");
            startPeer(host);
            reachLastTarget(host);
        }
    }

    private void partitionedPeer_afterTheHeal_propagatesItsWrites() throws Exception {
        hosts.cut(hosts.host(1), hosts.host(2));
        hosts.cut(hosts.host(1), hosts.host(3));
        mapNewTarget(1);
        awaitState(1, 2, "orphaned");
        awaitState(1, 3, "orphaned");
        awaitState(2, 1, "orphaned");
        hosts.heal();
        reachLastTarget(2);
    }

    private void peer_withAnotherKey_getsNothing() throws Exception {
        follow(
                """
                h4$ epmesh keys new other.pem
                h4$ epmesh start --data-dir other %s
                h4$ epmesh status || true
                PROBLEM join …TLS fails…mesh's key…
                """
                        .formatted(flags.replace("mesh.pem", "other.pem")));
        assertThat(mappings(hosts.host(4))).isZero();
        assertThat(hosts.host(4).api("peers").findParents("id")).hasSize(1);
        assertThat(hosts.host(1).api("peers").findParents("id")).hasSize(3);
        run.killPeer(hosts.host(4));
    }

    private void peer_thatLeaves_isListedAsLeft() throws Exception {
        awaitState(1, 2, "up");
        follow("h2$ epmesh leave");
        awaitState(1, 2, "left");
    }

    private void newPeer_getsALargeState() throws Exception {
        Files.write(
                hosts.host(1).directory().resolve("many"),
                IntStream.range(0, MANY_MAPPINGS).mapToObj("m%0240d@h1 9000"::formatted).toList());
        follow("h1$ epmesh mappings import many");
        startPeer(4);
        eventually()
                .untilAsserted(() ->
                        assertThat(mappings(hosts.host(4))).isEqualTo(MANY_MAPPINGS + targets));
    }

    private void startPeer(int host) throws Exception {
        follow("h%d$ epmesh start %s".formatted(host, flags));
    }

    private void mapNewTarget(int host) throws Exception {
        targets++;
        follow(
                """
                h4$ erl -sname t%1$d@far -start_epmd false -erl_epmd_port 900%1$d -connect_all false
                h%2$d$ epmesh add-node t%1$d@far 10.0.0.4:900%1$d
                """
                        .formatted(targets, host));
    }

    private void reachLastTarget(int host) throws Exception {
        follow("n%d> net_adm:ping(t%d@far).\npong".formatted(host, targets));
    }

    private void awaitState(int observer, int host, String state) {
        eventually()
                .untilAsserted(() ->
                        assertThat(hosts.host(observer).api("peers").findParents("id"))
                                .as("h%d is %s on h%d", host, state, observer)
                                .filteredOn(peer -> peer.toString().contains("\"h" + host + "\""))
                                .extracting(peer -> peer.path("state").asString())
                                .containsExactly(state));
    }

    private static int mappings(Host host) {
        return host.api("mappings").findParents("node").size();
    }

    private void follow(String lines) throws Exception {
        run.follow(Recipe.parse("```\n" + lines + "\n```\n"));
    }
}
