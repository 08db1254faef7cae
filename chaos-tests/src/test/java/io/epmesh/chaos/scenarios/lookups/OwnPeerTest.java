package io.epmesh.chaos.scenarios.lookups;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Workplace;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `EPMESH_PEER` names only h1, as in a release that was built before h2 existed. h2 has its own
/// peer, which must come first.
@SuppressWarnings("NullAway.Init") // the fields are set before each test
final class OwnPeerTest {
    private Hosts hosts;
    private Host h1;
    private Host h2;

    @BeforeEach
    void start() throws IOException {
        hosts = Hosts.start(2);
        h1 = hosts.host(1);
        h2 = hosts.host(2);
        Workplace.of(h1).installClient();
        Peer.first(h1).awaitHttp();
    }

    @AfterEach
    void close() throws IOException {
        if (hosts != null) {
            hosts.keepLogs("OwnPeerTest");
            hosts.close();
        }
    }

    /// The peers form no mesh, so only h2's can answer for h2.
    @Test
    void unlistedPeer_servesNodesToolsAndCommands() throws Exception {
        Peer.start(h2, "gossip-address = " + h2.address()).awaitHttp();
        ErlangNode node = node("a", "");
        ErlangNode tool = node("tool", "-dist_listen false");
        String write = "io:write(epmesh:add_node(m@h2, 9002)), halt().";

        eventually().until(() -> node.eval("epmesh:info().").contains("registered => mesh"));
        assertThat(tool.reaches("a@h2")).isTrue();
        assertThat(shell("erl -noinput -eval '%s'".formatted(write))).isEqualTo("ok");
        assertThat(shell("epmesh names")).contains("a@h2", "m@h2");
        assertThat(node.logged()).noneMatch(it -> it.contains("register-allow"));
    }

    /// Until then, the port belongs to Erlang's epmd or to the node itself.
    @ParameterizedTest
    @CsvSource({"true, true", "false, true", "false, false"})
    void peerThatStartsAfterTheNode_getsTheNode(boolean startsEpmd, boolean takesOver)
            throws Exception {
        // h1 refuses the node, which would wait for its registration as long as the test does.
        ErlangNode node = node("a", "-epmesh times '[{boot,100}]' -start_epmd " + startsEpmd);
        eventually().until(() -> h2.run("epmd", "-names").out().contains("name a "));

        Peer.start(h2, "join = %s\ntakeover = %s".formatted(h1.address(), takesOver)).awaitHttp();

        eventually().until(() -> node.eval("epmesh:info().").contains("registered => mesh"));
        assertThat(node.eval("maps:get(asks, epmesh:info()).")).isEqualTo("{{127,0,0,1},4369}");
        eventually().until(() -> node.eval("epmesh_name_status:belongs().").equals("true"));
        eventually()
                .untilAsserted(() ->
                        assertThat(h1.api("names?scope=mesh").findParents("node"))
                                .singleElement()
                                .satisfies(it ->
                                        assertThat(it.path("source").asString())
                                                .isEqualTo("live")));
    }

    /// That is the state after the package was installed only for its client.
    @Test
    void peerThatIsNotSetUpForAMesh_leavesAMemberWithTheListedPeer() throws Exception {
        h1.put(
                "mappings/a@h2",
                "{\"host\":\"%s\",\"port\":4380,\"member\":true}".formatted(h2.address()));
        Process _ = Workplace.of(h2).shell("exec epmesh start --data-dir unconfigured").start();
        shell("env EPMESH_PEER=127.0.0.1 epmesh wait");
        ErlangNode _ = ErlangNode.start(h1, "b", 9001);

        ErlangNode node = node("a", "-kernel inet_dist_listen_min 4380");

        eventually().until(() -> node.eval("element(1, epmesh:lookup(b@h1)).").equals("ok"));
        assertThat(shell("epmesh names")).contains("b@h1");
    }

    @Test
    void unlistedPeer_leaves_nodeUsesTheList() throws Exception {
        h1.put(
                "mappings/a@h2",
                "{\"host\":\"%s\",\"port\":4380,\"member\":true}".formatted(h2.address()));
        Peer.start(h2, "join = " + h1.address()).awaitHttp();
        ErlangNode node = node("a", "-kernel inet_dist_listen_min 4380");
        eventually().until(() -> node.eval("epmesh:info().").contains("registered => mesh"));

        h2.epmesh("leave").orFail();
        ErlangNode _ = ErlangNode.start(h1, "b", 9001);

        String atH1 = h1.api("status").path("self").asString();
        eventually().until(() -> node.eval("epmesh:info().").contains(atH1));
        eventually().until(() -> node.eval("element(1, epmesh:lookup(b@h1)).").equals("ok"));
    }

    /// Any local user can send the request with which a starting peer asks for the port.
    @Test
    void member_keepsThePortOfItsOwnEpmd() throws Exception {
        h1.put(
                "mappings/a@h2",
                "{\"host\":\"%s\",\"port\":4380,\"member\":true}".formatted(h2.address()));
        ErlangNode node = node("a", "-start_epmd false -kernel inet_dist_listen_min 4380");
        eventually().until(() -> node.eval("epmesh_name_status:belongs().").equals("true"));

        assertThat(h2.epmdOf("127.0.0.1").lookup("@epmesh-peer")).isEmpty();
        assertThat(h2.epmdOf("127.0.0.1").lookup("a")).isPresent();
    }

    private ErlangNode node(String name, String flags) throws Exception {
        String erl =
                "EPMESH_PEER=%s exec erl -epmd_module epmesh_epmd -sname %s %s %s"
                        .formatted(h1.address(), name, ErlangNode.SETUP_TIME, flags);
        ErlangNode node = ErlangNode.shell(Workplace.of(h2), erl, name);
        node.awaitStart();
        return node;
    }

    private String shell(String command) throws IOException {
        String line = "EPMESH_PEER=%s %s".formatted(h1.address(), command);
        return Commands.run(Workplace.of(h2).shell(line)).orFail().out();
    }
}
