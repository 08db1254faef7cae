package io.epmesh.chaos.scenarios.lookups;

import static io.epmesh.chaos.hosts.Polling.HANG_MILLIS;
import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Workplace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/// A node on h3, which has no peer, in the cases that have no counterpart in plain Erlang. No host
/// is in DNS.
@SuppressWarnings("NullAway.Init") // the fields are set before each test
final class MemberTest {
    private static final String FIXED_PORT =
            "-kernel inet_dist_listen_min 9100 inet_dist_listen_max 9100";

    private Hosts hosts;
    private Host h1;
    private Host h3;

    @BeforeEach
    void start() throws IOException {
        hosts = Hosts.start(3);
        hosts.forgetNames();
        h1 = hosts.host(1);
        h3 = hosts.host(3);
        Workplace.of(h1).installClient();
    }

    @AfterEach
    void close() throws IOException {
        if (hosts != null) {
            hosts.keepLogs("MemberTest");
            hosts.close();
        }
    }

    @Test
    void lonePeerWithoutAKey_givesOtherHostsItsAddress_exceptForAMappingToLoopback()
            throws Exception {
        Peer.start(h1, readers()).awaitHttp();
        ErlangNode _ = ErlangNode.start(h1, "b", 9001);
        h1.put("mappings/m@h1", "{\"port\":9002}");
        map("tunnel@far", "127.0.0.1");
        ErlangNode db = member(h3, "db", "");

        assertThat(db.reaches("b@h1")).isTrue();
        assertThat(
                        db.eval(
                                "[maps:get(address, element(2, epmesh:lookup(N))) || N <- [m@h1, tunnel@far]]."))
                .isEqualTo("[{10,213,77,1},{127,0,0,1}]");
        assertThat(shell(h3, "EPMESH_PEER=%s epmesh names".formatted(h1.address())))
                .contains(h1.address() + ":9001")
                .doesNotContain("127.0.0.1:9001");
        assertThat(h1.epmesh("lookup", "b@h1").out()).contains("127.0.0.1:9001");
    }

    /// Here h1 is a container, whose ports are published on the loopback of h3. Its own address is
    /// often of no use outside, for example with Docker Desktop.
    @Test
    void lonePeerWithoutAKey_behindPortsPublishedOnLoopback_givesLoopback() throws Exception {
        Peer.start(h1, readers()).awaitHttp();
        ErlangNode _ = ErlangNode.start(h1, "b", 9001);
        h3.run("sysctl", "-qw", "net.ipv4.conf.all.route_localnet=1").orFail();
        shell(
                h3,
                """
                iptables -w -t nat -A OUTPUT -d 127.0.0.1 -p tcp -m multiport --dports 4369,9001 \
                    -j DNAT --to-destination %1$s &&
                iptables -w -t nat -A POSTROUTING -d %1$s -j MASQUERADE &&
                iptables -w -t raw -A OUTPUT -d %1$s -j DROP
                """
                        .formatted(h1.address()));
        ErlangNode a = node(h3, "127.0.0.1", "a", "-dist_listen false");

        assertThat(shell(h3, "EPMESH_PEER=127.0.0.1 epmesh names")).contains("127.0.0.1:9001");
        assertThat(a.reaches("b@h1")).isTrue();
    }

    @Test
    void mapping_leadsToAnotherNodeOfThatName_nodeDoesNotClaimIt() throws Exception {
        Peer.start(h1, "gossip-address = " + h1.address() + readers()).awaitHttp();
        map("db@h3", hosts.host(2).address());
        ErlangNode holder = member(hosts.host(2), "db@h3", FIXED_PORT);
        ErlangNode second = member(h3, "db@h3", FIXED_PORT);

        awaitLog(second, "where the peer does not find this node");
        assertThat(second.eval("epmesh_name_status:belongs().")).isEqualTo("false");
        assertThat(holder.eval("epmesh_name_status:belongs().")).isEqualTo("true");
    }

    @Test
    void containerBehindARelay_withoutPermission_logAndDoctorSayWhatToAdd() throws Exception {
        Host container = hosts.host(2);
        String settings =
                "gossip-address = %s\nrelay = module\nregister-allow = %s"
                        .formatted(h1.address(), container.address());
        Peer peer = Peer.start(h1, settings);
        peer.awaitHttp();
        map("db@h3", h3.address());
        ErlangNode _ = member(container, "app", "");
        container.refuseFrom(List.of(h3), "REJECT", "--reject-with", "tcp-reset");
        ErlangNode db = member(h3, "db", FIXED_PORT);

        assertThat(db.reaches("app@h2")).isFalse();
        awaitLog(db, "add this host's address to register-allow");
        String advice = "add %s to register-allow".formatted(h3.address());
        eventually().untilAsserted(() -> assertThat(h1.epmesh("doctor").out()).contains(advice));

        peer.stop();
        Peer.start(h1, settings + "," + h3.address()).awaitHttp();
        eventually().until(() -> db.reaches("app@h2"));
        eventually()
                .untilAsserted(() -> assertThat(h1.epmesh("doctor").out()).doesNotContain(advice));
    }

    /// The node has tried to register again when it replaces its retry timer.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void hostsEpmd_restarts_getsItsPortBack(boolean mayRegister) throws Exception {
        String allowed = mayRegister ? "\nregister-allow = " + h3.address() : readers();
        Peer.start(h1, "gossip-address = " + h1.address() + allowed).awaitHttp();
        Process epmd = startEpmd();
        ErlangNode db = member(h3, "db", FIXED_PORT);

        h3.kill(epmd);
        String state = "element(%d, sys:get_state(epmesh_local_registration))";
        String isWaiting = "{%s, %s}.".formatted(state.formatted(2), state.formatted(3));
        eventually().until(() -> db.eval(isWaiting).startsWith("{undefined,#Ref"));
        String before = db.eval(isWaiting);
        eventually().until(() -> !db.eval(isWaiting).equals(before));
        assertThat(h3.run("ss", "-Hltn").out()).doesNotContain(":4369");
        assertThat(nextRetryMillis(db)).as("a tool may start the next epmd").isEqualTo(100);

        Process _ = startEpmd();
        eventually().until(() -> h1.epmdOf(h3.address()).lookup("db").isPresent());
    }

    /// The pause that the node chooses after its next attempt to register with the host's epmd.
    private static int nextRetryMillis(ErlangNode node) throws Exception {
        String trace =
                """
                erlang:trace_pattern({erlang, start_timer, 3}, true), \
                erlang:trace(whereis(epmesh_local_registration), true, [call]), \
                receive {trace, _, call, {_, start_timer, [Ms, _, retry]}} -> Ms end.\
                """;
        return Integer.parseInt(node.eval(trace));
    }

    /// Without a signature, Linux drops even the first packet, so no other host sees the port.
    @Test
    void clientsOwnEpmd_isHiddenFromOtherHosts() throws Exception {
        Peer.start(h1, "gossip-address = " + h1.address() + readers()).awaitHttp();
        ErlangNode db = member(h3, "db", "");
        assertThat(db.eval("epmesh_local_epmd:start_link(<<\"h3\">>, 4444).")).isEqualTo("ok");
        assertThat(droppedAtH3()).isZero();

        String connect = "echo >/dev/tcp/%s/4444".formatted(h3.address());
        h3.run("bash", "-c", connect).orFail();
        Process outsider = h1.process("bash", "-c", connect).start();
        eventually().until(() -> droppedAtH3() > 0);
        assertThat(outsider.isAlive()).as("still connecting").isTrue();
        h1.kill(outsider);
    }

    private long droppedAtH3() {
        String counters = h3.run("nstat", "-asz", "TcpExtTCPMD5NotFound").orFail().out();
        return Long.parseLong(counters.lines().toList().getLast().split(" +", -1)[1]);
    }

    @Test
    void list_namesThisHostToo_nodeUsesOnlyItsOwnPeer() throws Exception {
        Host h2 = hosts.host(2);
        Peer.first(h1).awaitHttp();
        Peer.start(h2, "join = " + h1.address()).awaitHttp();
        ErlangNode node = node(h2, h1.address() + "," + h2.address(), "a", "");

        assertThat(node.eval("maps:get(asks, epmesh:info()).")).isEqualTo("{{10,213,77,2},4369}");
    }

    /// Only the resolver can tell that the second name is this host's.
    @Test
    void list_namesThisHostByAnAlias_nodesAndOtherVmsUseOnlyItsOwnPeer() throws Exception {
        Host h2 = hosts.host(2);
        Peer.first(h1).awaitHttp();
        Peer.start(h2, "join = " + h1.address()).awaitHttp();
        Path inetrc = h2.directory().resolve("alias.inetrc");
        Files.writeString(inetrc, "{lookup, [file]}.\n{host, {10,213,77,2}, [\"alias.test\"]}.\n");
        String peers = "%s,alias.test ERL_INETRC=%s".formatted(h1.address(), inetrc);
        ErlangNode node = node(h2, peers, "a", "");
        ErlangNode tool = node(h2, peers, "tool", "-dist_listen false");
        String write = "io:write(epmesh:add_node(m@h2, 9002)), halt().";

        eventually().until(() -> node.eval("epmesh:info().").contains("registered => mesh"));
        assertThat(tool.eval("epmesh:add_node(n@h2, 9003).")).isEqualTo("ok");
        assertThat(shell(h2, "EPMESH_PEER=%s erl -noinput -eval '%s'".formatted(peers, write)))
                .isEqualTo("ok");
    }

    /// The relay of the first peer cannot carry a connection to a node that it does not know.
    @Test
    void relayedMember_whoseFirstPeerIsCutOff_movesToTheSecond() throws Exception {
        Host h2 = hosts.host(2);
        String allowed = "\nrelay = module\nregister-allow = " + h3.address();
        Peer.start(h1, "gossip-address = " + h1.address() + allowed).awaitHttp();
        Peer.start(h2, "gossip-address = " + h2.address() + allowed).awaitHttp();
        ErlangNode _ = member(h1, "a", "");
        ErlangNode db = node(h3, h2.address() + "," + h1.address(), "db", FIXED_PORT);
        eventually().until(() -> db.eval("epmesh:info().").contains("registered => mesh"));

        assertThat(db.reaches("a@h1")).isTrue();
        assertThat(db.eval("maps:get(asks, epmesh:info()).")).isEqualTo("{{10,213,77,1},4369}");
    }

    @Test
    void doctor_whoseFirstPeerIsCutOff_asksTheSecond() throws Exception {
        Host h2 = hosts.host(2);
        Peer.start(h1, "gossip-address = " + h1.address() + readers()).awaitHttp();
        Peer.start(h2, "gossip-address = " + h2.address() + readers()).awaitHttp();
        ErlangNode _ = member(h1, "a", "");
        eventually().until(() -> h1.epmesh("names").out().contains("a@h1"));
        String peers = h2.address() + "," + h1.address();

        assertThat(shell(h3, "EPMESH_PEER=" + peers + " epmesh doctor a@h1 || true"))
                .contains("a@h1 answers")
                .doesNotContain("no peer knows");
    }

    @Test
    void commands_withAShortName_meanThisHostsNode_andNotThePeers() throws Exception {
        Peer.start(h1, "gossip-address = " + h1.address() + readers()).awaitHttp();
        ErlangNode _ = member(h1, "db", "");
        eventually().until(() -> h1.epmesh("names").out().contains("db@h1"));
        String command = "EPMESH_PEER=" + h1.address() + " epmesh %s db 2>&1 || true";
        assertThat(shell(h3, command.formatted("doctor")))
                .contains("no peer knows db@h3")
                .doesNotContain("db@h1 answers");
        assertThat(shell(h3, command.formatted("lookup"))).contains("db@h1");

        map("db@h3", h3.address());
        ErlangNode _ = member(h3, "db", FIXED_PORT);

        for (String each : List.of("doctor", "lookup", "shell --print")) {
            assertThat(shell(h3, command.formatted(each)))
                    .contains("db@h3")
                    .doesNotContain("db@h1");
        }
    }

    @Test
    void registeredNode_whoseFirstPeerIsCutOff_doesNotMoveToOneThatRefusesIt() throws Exception {
        Host h2 = hosts.host(2);
        String allowed = "\nregister-allow = " + h3.address();
        Peer.start(h1, "gossip-address = " + h1.address() + readers()).awaitHttp();
        Peer.start(h2, "gossip-address = " + h2.address() + allowed).awaitHttp();
        ErlangNode _ = member(h1, "a", "");
        ErlangNode db = node(h3, h2.address() + "," + h1.address(), "db", FIXED_PORT);
        eventually().until(() -> db.eval("epmesh:info().").contains("registered => mesh"));

        eventually().until(() -> db.reaches("a@h1"));
        assertThat(db.eval("maps:get(asks, epmesh:info()).")).isEqualTo("{{10,213,77,2},4369}");
    }

    /// Nothing restarts the epmd of a container, whose tools would no longer find the node.
    @Test
    void erlangsEpmd_doesNotComeBack_isReplacedByARegisteredNode() throws Exception {
        Peer.start(h1, "gossip-address = " + h1.address() + "\nregister-allow = " + h3.address())
                .awaitHttp();
        Process epmd = startEpmd();
        ErlangNode db = member(h3, "db", FIXED_PORT);
        eventually().until(() -> h3.run("epmd", "-names").out().contains("name db"));
        db.eval("application:set_env(epmesh, times, [{epmd_restart, 1}]).");

        epmd.destroyForcibly().waitFor();

        eventually().until(() -> h3.run("epmd", "-names").out().contains("name db"));
    }

    /// The list names a host that only DNS could identify, but no peer runs on this host.
    @Test
    void vmThatIsNoNode_withASilentNameServer_usesTheFirstPeer() throws Exception {
        Peer.start(h1, "gossip-address = " + h1.address() + readers()).awaitHttp();
        String script =
                """
                application:set_env(epmesh, times, [{all, %d}]), \
                inet_db:set_lookup([native]), inet:getaddr(localhost, inet), \
                erlang:suspend_process(whereis(inet_gethost_native)), \
                io:write(epmesh:names()), halt().\
                """
                        .formatted(2 * HANG_MILLIS);
        String peers = h1.address() + ",backup.test";

        assertThat(shell(h3, "EPMESH_PEER=%s erl -noinput -eval '%s'".formatted(peers, script)))
                .isEqualTo("[]");
    }

    @Test
    void node_restartsWhileTheFirstPeerIsCutOff_isReachedAtItsNewPort() throws Exception {
        Host h2 = hosts.host(2);
        Peer.start(h1, "gossip-address = " + h1.address() + readers()).awaitHttp();
        Peer.start(h2, "join = " + h1.address() + readers()).awaitHttp();
        ErlangNode before = ErlangNode.start(h1, "a", 9001);
        ErlangNode db = node(h3, h2.address() + "," + h1.address(), "db", FIXED_PORT);
        String cached = "epmesh_names:info(<<\"a@h1\">>).";
        eventually().until(() -> db.eval(cached).contains("state => up"));

        h2.refuseFrom(List.of(h1), "REJECT", "--reject-with", "tcp-reset");
        eventually().until(() -> db.eval(cached).contains("state => orphaned"));
        before.kill();
        eventually().until(() -> h1.epmdOf("127.0.0.1").lookup("a").isEmpty());
        ErlangNode _ = ErlangNode.start(h1, "a", 9002);
        db.eval("application:set_env(epmesh, times, [{all, %d}]).".formatted(HANG_MILLIS));

        assertThat(db.reaches("a@h1")).isTrue();
    }

    /// A suspended resolver behaves like a name server that does not answer.
    @Test
    void unmappedNode_withASilentNameServer_isReached() throws Exception {
        Peer.first(h1).awaitHttp();
        map("db@h3", h3.address());
        Process _ = startEpmd();
        ErlangNode _ = ErlangNode.start(h3, "first", 9001, "-hidden");
        ErlangNode a = member(h1, "a", "");
        a.eval(
                "application:set_env(epmesh, times, [{resolve, 1}, {all, %d}])."
                        .formatted(2 * HANG_MILLIS));
        eventually().until(() -> a.eval("epmesh_names:size().").equals("2"));
        a.eval(
                "inet_db:set_lookup([native]), inet:getaddr(localhost, inet),"
                        + " erlang:suspend_process(whereis(inet_gethost_native)).");

        assertThat(a.reaches("first@h3")).isTrue();
    }

    /// The host's only free port for the proxy is the one at which the target is registered. In an
    /// outage, the port of a direct connection would be replaced by the answer of the host's epmd.
    @Test
    void proxy_atTheTargetsPortNumber_isNotTakenForADirectConnection() throws Exception {
        String allowed = "\nrelay = module\nregister-allow = " + h3.address();
        Peer.start(h1, "gossip-address = " + h1.address() + allowed).awaitHttp();
        ErlangNode _ = ErlangNode.start(h1, "b", 9001);
        ErlangNode db = member(h3, "db", FIXED_PORT);
        eventually().until(() -> db.eval("element(1, epmesh:lookup(b@h1)).").equals("ok"));
        h3.run("sysctl", "-qw", "net.ipv4.ip_local_port_range=9001 9001").orFail();
        String lookUp =
                """
                erlang:trace_pattern({epmesh_direct, port, 3}, true, [call_count]), \
                {epmesh_epmd:address_please("b", "h1", inet), \
                 erlang:trace_info({epmesh_direct, port, 3}, call_count)}.\
                """;

        assertThat(db.eval(lookUp)).isEqualTo("{{ok,{127,0,0,1},9001,6},{call_count,0}}");
    }

    /// The peer's hosts file gives h3 an alias until the peer has noticed the epmd there.
    @Test
    void unmappedNode_onTheMembersHost_isReachedWithoutDns() throws Exception {
        Peer.first(h1).awaitHttp();
        map("db@h3", h3.address());
        Process _ = startEpmd();
        ErlangNode _ = ErlangNode.start(h3, "first", 9001, "-hidden");
        ErlangNode _ = ErlangNode.start(h3, "second", 9002, "-hidden");
        ErlangNode a = member(h1, "a", "");
        a.eval("application:set_env(epmesh, times, [{all, %d}]).".formatted(HANG_MILLIS));
        eventually().until(() -> a.eval("epmesh_names:size().").equals("2"));

        assertThat(a.reaches("first@h3")).isTrue();
        a.eval("inet_db:set_lookup([file]), inet_db:add_host({127,200,1,1}, [\"h3\"]).");
        assertThat(a.reaches("second@h3")).isTrue();
        assertThat(a.reaches("absent@h3")).isFalse();
    }

    /// The second call would wait for the epmd for longer than the test waits for its answer.
    @Test
    void unmappedNode_behindADroppedEpmdPort_isAwaitedOnce_andFoundOnceItOpens() throws Exception {
        Peer.first(h1).awaitHttp();
        map("db@h3", h3.address());
        Process _ = startEpmd();
        ErlangNode _ = ErlangNode.start(h3, "first", 9001, "-hidden");
        h3.dropPort(4369);
        ErlangNode a = member(h1, "a", "");
        String timeouts = "application:set_env(epmesh, times, [{current_port, %d}, {all, %d}]).";
        a.eval("inet_db:set_lookup([file]), " + timeouts.formatted(1, 2 * HANG_MILLIS));
        eventually().until(() -> a.eval("epmesh_names:size().").equals("2"));
        assertThat(a.reaches("first@h3")).isFalse();

        a.eval(timeouts.formatted(2 * HANG_MILLIS, 2 * HANG_MILLIS));
        assertThat(a.reaches("first@h3")).isFalse();

        h3.dropNothing();
        eventually().until(() -> a.reaches("first@h3"));
    }

    @Test
    void registeredMember_movesBetweenPeers_doesNotConflictWithItself() throws Exception {
        Host h2 = hosts.host(2);
        String allowed = "\nrelay = module\nregister-allow = " + h3.address();
        Peer first = Peer.start(h1, "gossip-address = " + h1.address() + allowed);
        Peer second = Peer.start(h2, "join = " + h1.address() + allowed);
        List.of(first, second).forEach(Peer::awaitHttp);
        ErlangNode db = node(h3, h1.address() + "," + h2.address(), "db", FIXED_PORT);
        db.eval("application:set_env(epmesh, times, [{ask, %d}]).".formatted(HANG_MILLIS));
        awaitOnlyEntry(db, h1, h2);

        first.stop();
        awaitOnlyEntry(db, h2, h2);
        first.restart();
        awaitOnlyEntry(db, h2, h1);
        // After an outage, a node believes only a peer that has joined.
        eventually().until(() -> h1.api("status").path("joined").asBoolean());
        second.stop();
        awaitOnlyEntry(db, h1, h1);

        assertThat(db.eval("epmesh_name_status:belongs().")).isEqualTo("true");
        assertThat(db.logged()).noneMatch(it -> it.contains("is taken"));
    }

    /// The member connects from 10.213.77.3, and listens at port 9100. Here h2 is a container.
    @ParameterizedTest
    @ValueSource(strings = {"10.213.77.33:9100", "10.213.77.33:19100", "10.213.77.3:19100"})
    void registeredMember_mappedAtAnotherEndpoint_hasNoConflict_andResumes(String mapped)
            throws Exception {
        shell(
                h3,
                """
                ip address add 10.213.77.33/24 dev eth0 &&
                iptables -w -t nat -A PREROUTING -p tcp --dport 19100 -j REDIRECT --to-ports 9100
                """);
        Peer peer = startRelayForAll();
        h1.epmesh("add-node", "--member", "db@h3", mapped).orFail();
        ErlangNode _ = member(h3, "db", FIXED_PORT);
        awaitSoleRegistrationAt(mapped);
        ErlangNode app = member(hosts.host(2), "app", "");
        assertThat(app.reaches("db@h3")).isTrue();
        String connection = app.eval("nodes(visible, #{connection_id => true}).");

        peer.stop();
        peer.restart();

        awaitSoleRegistrationAt(mapped);
        assertThat(app.eval("erpc:call(db@h3, erlang, node, []).")).isEqualTo("db@h3");
        assertThat(app.eval("nodes(visible, #{connection_id => true}).")).isEqualTo(connection);
    }

    @Test
    void registeredCopy_withTheNameAndPortOfAMappedNode_losesToTheMapping() throws Exception {
        Peer _ = startRelayForAll();
        map("db@h3", h3.address());
        Process _ = startEpmd();
        ErlangNode _ = ErlangNode.start(h3, "db", 9100, "-hidden");
        ErlangNode copy = member(hosts.host(2), "db@h3", FIXED_PORT);

        awaitLog(copy, "where the peer does not find this node");
        JsonNode winner = h1.api("nodes/db@h3");
        assertThat(winner.path("source").asString()).isEqualTo("mapping");
        assertThat(winner.path("conflicting").asBoolean()).isTrue();
    }

    /// Starts the peer of h1, with which the nodes of h2 and h3 register.
    private Peer startRelayForAll() throws IOException {
        String settings =
                "gossip-address = %s\nrelay = module\nregister-allow = %s,%s"
                        .formatted(h1.address(), hosts.host(2).address(), h3.address());
        Peer peer = Peer.start(h1, settings);
        peer.awaitHttp();
        return peer;
    }

    private void awaitSoleRegistrationAt(String endpoint) {
        eventually()
                .untilAsserted(() -> {
                    JsonNode entry = h1.api("nodes/db@h3");
                    assertThat(entry.path("source").asString()).isEqualTo("live");
                    assertThat(entry.path("conflicting").asBoolean()).isFalse();
                    assertThat(entry.path("address").asString() + ":" + entry.path("port").asInt())
                            .isEqualTo(endpoint);
                });
    }

    /// Waits until the node is registered at `owner`, and `observer` lists only that entry.
    private static void awaitOnlyEntry(ErlangNode node, Host owner, Host observer) {
        eventually()
                .untilAsserted(() -> {
                    String id = owner.api("status").path("self").asString();
                    assertThat(node.eval("epmesh:info().")).contains(id, "registered => mesh");
                    assertThat(observer.api("names?scope=mesh").findParents("node"))
                            .singleElement()
                            .satisfies(it -> assertThat(it.path("peer").asString()).isEqualTo(id));
                });
    }

    @Test
    void env_ofRoot_namesAnInetrcThatOtherUsersCanRead() throws IOException {
        // The mount is private to this shell.
        String script =
                """
                set -e; mount -t tmpfs -o mode=755 none /var/lib; unset XDG_STATE_HOME
                eval "$(epmesh env --client)"
                setpriv --reuid 65534 --regid 65534 --clear-groups cat "$ERL_INETRC"
                """;

        assertThat(shell(h3, script)).contains("{lookup,");
    }

    @Test
    void commandsOnTheMembersHost_checkTheListedPeers_andSendEpmdNoGarbage() throws Exception {
        Peer.start(h1, readers()).awaitHttp();
        String script =
                """
                log=$(mktemp); epmd 2>"$log" & epmd=$!
                until epmd -names >/dev/null 2>&1; do sleep 0.1; done
                export EPMESH_PEER=%s,%s
                eval "$(epmesh env --client)"
                erl -sname db -noinput -s erlang halt
                epmesh doctor
                kill $epmd; cat "$log"; rm "$log"
                """
                        .formatted(h1.address(), hosts.host(2).address());
        assertThat(shell(h3, script))
                .contains("ok    peer %s: answers".formatted(h1.address()))
                .contains("WRONG peer " + hosts.host(2).address())
                .doesNotContain("takeover", "garbage");
    }

    /// The setting that lets h3 read the mesh while no mapping leads to it.
    private String readers() {
        return "\nmesh-read-allow = peers,mapped," + h3.address();
    }

    private Process startEpmd() throws IOException {
        Process epmd = h3.process("epmd").start();
        eventually().untilAsserted(() -> h3.epmdOf("127.0.0.1").names());
        return epmd;
    }

    private void map(String node, String address) {
        h1.put(
                "mappings/" + node,
                "{\"host\":\"%s\",\"port\":9100,\"member\":true}".formatted(address));
    }

    private ErlangNode member(Host host, String name, String flags) throws Exception {
        return node(host, h1.address(), name, flags);
    }

    private static ErlangNode node(Host host, String peers, String name, String flags)
            throws Exception {
        String erl =
                "EPMESH_PEER=%s exec erl -epmd_module epmesh_epmd -sname %s %s %s"
                        .formatted(peers, name, ErlangNode.SETUP_TIME, flags);
        ErlangNode node = ErlangNode.shell(Workplace.of(host), erl, name);
        node.awaitStart();
        return node;
    }

    private static void awaitLog(ErlangNode node, String text) {
        eventually()
                .untilAsserted(() -> assertThat(node.logged()).anyMatch(it -> it.contains(text)));
    }

    private static String shell(Host host, String command) throws IOException {
        return Commands.run(Workplace.of(host).shell(command)).orFail().out();
    }
}
