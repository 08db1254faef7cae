package io.epmesh.chaos.scenarios.relay;

import static io.epmesh.chaos.hosts.Polling.HANG_MILLIS;
import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.BridgeNetworks;
import io.epmesh.chaos.hosts.ErlangClient;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Finished;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.SavedNodes;
import io.epmesh.chaos.hosts.Ticks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the routes of connections to and from containers. The peers of h1 and h2 have a relay, and
/// a firewall leaves only the peers' ports open. The peers of h3 and h4 have no relay. Each host
/// has a container at 172.17.0.2, and h1 has a second container. All four hosts are also in the
/// private network 10.101.0.0/24.
final class ContainerRoutesTest {
    private static final int PORT = 9100;
    private static final int PUBLISHED = 9200;

    @TempDir private static Path files;
    private static Hosts hosts;
    private static Path ebin;
    private static int jobs;
    private static final List<Peer> peers = new ArrayList<>();
    private final List<ErlangNode> nodes = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        hosts = Hosts.start(9);
        List<Host> mesh = hosts.all().subList(0, 4);
        Path key = files.resolve("mesh.pem");
        host(1).epmesh("keys", "new", key.toString()).orFail();
        BridgeNetworks.attach(host(1), container(1), host(9));
        List<String> relays = List.of("all\ncable-ports = 9300-9309", "module", "off", "off");
        for (int i = 1; i <= 4; i++) {
            if (i > 1) {
                BridgeNetworks.attach(host(i), container(i));
            }
            if (i > 2) {
                BridgeNetworks.publish(host(i), PUBLISHED);
            } else {
                host(i).acceptOnly("4369", "4370", "4372", "9300:9309");
            }
            BridgeNetworks.shell(
                    host(i),
                    """
                    ip link add wg0 link eth0 up type macvlan mode bridge
                    ip address add 10.101.0.%d/24 dev wg0
                    iptables -w -I INPUT -d 10.101.0.0/24 -j ACCEPT
                    """
                            .formatted(i));
            hosts.write(host(i), "resolv.conf", "nameserver 127.0.0.1\n");
            hosts.write(container(i), "resolv.conf", "nameserver 127.0.0.1\n");
            peers.add(
                    Peer.withKey(
                            host(i),
                            key,
                            mesh,
                            BridgeNetworks.ALLOW,
                            "advertise = " + host(i).address(),
                            "node-tls = " + (i <= 2),
                            "relay = " + relays.get(i - 1)));
        }
        ebin = ErlangClient.install(files.resolve("lib"));
        peers.forEach(Peer::awaitHttp);
        for (Host host : mesh) {
            eventually()
                    .untilAsserted(
                            () -> assertThat(host.api("peers").findParents("state")).hasSize(4));
        }
    }

    @AfterEach
    void stopNodes() {
        nodes.forEach(ErlangNode::close);
    }

    @AfterAll
    static void stop() throws Exception {
        if (hosts != null) {
            hosts.keepLogs("ContainerRoutesTest");
            hosts.close();
        }
    }

    @Test
    void replicas_withRelays_formAClusterThatCanBeCutAndTakesAReplacement() throws Exception {
        ErlangNode first = replica(container(1), "app@c0ffee");
        ErlangNode second = replica(host(9), "app@decade");
        ErlangNode far = replica(container(2), "app@beef01");
        awaitCluster(far, "[app@c0ffee,app@decade]");
        awaitCluster(first, "[app@beef01,app@decade]");

        host(2).epmesh("cut", "--reset", "h1", "h2").orFailUnlessLate();
        try {
            awaitCluster(far, "[]");
            awaitCluster(first, "[app@decade]");
            assertThat(far.reaches("app@decade")).isFalse();
            assertThat(diagnosis(far, "app@decade")).contains("cause => cut");
        } finally {
            host(2).epmesh("fix", "--all").orFail();
        }
        eventually().untilAsserted(() -> assertThat(far.reaches("app@decade")).isTrue());

        first.kill();
        second.kill();
        inContainer(container(1), "app@decade", PORT + 1);
        assertThat(far.reaches("app@decade")).isTrue();
        assertThat(far.logged()).noneMatch(line -> line.contains("cannot reach"));
    }

    /// The firewall of h1 is opened for its containers, so that they reach the relay's listeners.
    @Test
    void escript_connectsWithoutAProcessOfItsOwn_andItsLastMessageArrives() throws Exception {
        ErlangNode sink = inContainer(container(2), "sink@b0b", PORT);
        assertThat(sink.eval("register(sink, spawn(timer, sleep, [infinity])).")).isEqualTo("true");
        BridgeNetworks.shell(host(1), "iptables -w -I INPUT -i docker0 -j ACCEPT");
        try {
            String out = runJob("", HANG_MILLIS);

            assertThat(out).startsWith("172.17.0.1 ");
            eventually()
                    .untilAsserted(() ->
                            assertThat(sink.eval("process_info(whereis(sink), messages)."))
                                    .isEqualTo("{messages,[last]}"));
            assertThat(runJob("EPMESH_RESUME=true", HANG_MILLIS))
                    .startsWith("127.0.0.1 ")
                    .contains("streams=1");
        } finally {
            BridgeNetworks.shell(host(1), "iptables -w -D INPUT -i docker0 -j ACCEPT");
        }
        assertThat(runJob("", 100)).as("behind the firewall").startsWith("127.0.0.1 ");
    }

    @Test
    void listener_ofOneContainer_resetsTheConnectionsOfAnother() throws Exception {
        inContainer(container(2), "far@b0b", PORT);
        ErlangNode owner = inContainer(container(1), "owner@a1", PORT);
        ErlangNode other = inContainer(host(9), "other@a2", PORT);
        String port =
                owner.eval(
                        """
                        begin {ok, {route, {_, Port}}} = \
                        epmesh_session:request({listen, <<"far@b0b">>, <<>>}, %d), Port end.\
                        """
                                .formatted(HANG_MILLIS));
        String handshake =
                """
                case gen_tcp:connect({172,17,0,1}, %s, [{packet, 2}, {active, false}]) of \
                {ok, S} -> gen_tcp:send(S, <<$N, 16#1070f94:64, 1:32, 3:16, "x@y">>), \
                element(1, gen_tcp:recv(S, 0)); {error, _} -> error end.\
                """
                        .formatted(port);
        BridgeNetworks.shell(host(1), "iptables -w -I INPUT -i docker0 -j ACCEPT");
        try {
            assertThat(other.eval(handshake)).isEqualTo("error");
            assertThat(owner.eval(handshake)).isEqualTo("ok");
        } finally {
            BridgeNetworks.shell(host(1), "iptables -w -D INPUT -i docker0 -j ACCEPT");
        }
    }

    /// Runs an escript in the first container that sends one message. It ends as soon as
    /// distribution has written that, which the padding behind it shows. A VM that halts earlier
    /// drops the message itself, in plain Erlang too.
    ///
    /// @param listenerMillis the timeout of its test connection to the relay's listener
    /// @return the address that distribution has dialled, and the number of streams
    private static String runJob(String variable, long listenerMillis) throws IOException {
        Path script = files.resolve("job");
        Files.writeString(
                script,
                """
                #!/usr/bin/env escript
                %%%%! -sname job%d@a1 -setcookie chaos -pa %s -epmd_module epmesh_epmd
                main(_) ->
                    pong = net_adm:ping(sink@b0b),
                    {ok, {net_address, {Ip, _}, _, _, _}} = net_kernel:node_info(sink@b0b, address),
                    io:format("~s streams=~w", [inet:ntoa(Ip), map_get(streams, epmesh:info())]),
                    {_, Socket} = lists:keyfind(sink@b0b, 1, erlang:system_info(dist_ctrl)),
                    {ok, [{_, Before}]} = inet:getstat(Socket, [send_oct]),
                    {sink, sink@b0b} ! last,
                    {nobody, sink@b0b} ! <<0:20000/unit:8>>,
                    await_written(Socket, Before + 20000).
                await_written(Socket, Bytes) ->
                    case inet:getstat(Socket, [send_oct]) of
                        {ok, [{_, Sent}]} when Sent >= Bytes -> ok;
                        {ok, _} -> erlang:yield(), await_written(Socket, Bytes)
                    end.
                """
                        .formatted(++jobs, ebin));
        String flags =
                "%s -epmesh times [{listener,%d},{all,%d}]"
                        .formatted(ErlangNode.SETUP_TIME, listenerMillis, HANG_MILLIS);
        String command =
                "EPMESH_PEER=172.17.0.1 ERL_FLAGS='%s' %s escript %s"
                        .formatted(flags, variable, script);
        return container(1).run("sh", "-c", command).orFail().out();
    }

    @Test
    void containers_namedByTheSameAddress_areToldApart() throws Exception {
        ErlangNode one = inContainer(container(1), "one@172.17.0.2", PORT);
        inContainer(container(2), "two@172.17.0.2", PORT);

        assertThat(diagnosis(one, "two@172.17.0.2")).isEqualTo("ok");
        assertThat(one.reaches("two@172.17.0.2")).isTrue();
    }

    @Test
    void containers_withTheCertificatesOfTheirHosts_connect() throws Exception {
        ErlangNode one =
                inContainer(container(1), "tls@h1", PORT, "-args_file", data(1, "tls/vm.args"));
        inContainer(container(2), "tls@h2", PORT, "-args_file", data(2, "tls/vm.args"));

        assertThat(one.reaches("tls@h2")).isTrue();
    }

    @Test
    void ordinaryNode_andContainersBehindARelay_reachEachOther() throws Exception {
        inContainer(container(2), "web@facade", PORT);
        inContainer(container(1), "named@h1", PORT);
        eventually()
                .untilAsserted(() ->
                        assertThat(Path.of(data(3, "hosts.forward"))).content().contains("facade"));
        ErlangNode plain =
                node(
                        List.of("env", "ERL_INETRC=" + data(3, "inetrc.forward"), "erl"),
                        host(3),
                        "plain@h3",
                        PORT);

        assertThat(plain.reaches("web@facade")).isTrue();
        assertThat(plain.reaches("named@h1")).isTrue();
        assertThat(inContainer(host(9), "caller@added", PORT).reaches("plain@h3")).isTrue();
    }

    @Test
    void container_withoutARelay_isReachedAtItsPublishedPort() throws Exception {
        String name = "published@" + host(3).address();
        inContainer(container(3), name, PUBLISHED);
        ErlangNode caller = inContainer(container(4), "published@" + host(4).address(), PUBLISHED);

        boolean reached = caller.reaches(name);

        assertThat(reached).as("diagnosis: %s", diagnosis(caller, name)).isTrue();
    }

    @Test
    void node_namedByAPrivateAddress_isDialledThereByEveryCaller() throws Exception {
        ErlangNode target = node(List.of("erl"), host(2), "demo@10.101.0.2", PORT);
        List<ErlangNode> callers =
                List.of(
                        withClient(host(3), "direct@10.101.0.3"),
                        withClient(host(1), "relayed@10.101.0.1"),
                        inContainer(container(1), "contained@172.17.0.2", PORT));

        for (ErlangNode caller : callers) {
            assertThat(caller.reaches("demo@10.101.0.2")).as(caller.name()).isTrue();
            assertThat(target.eval("net_kernel:node_info('%s', address).".formatted(caller.name())))
                    .contains("{{10,101,0,");
        }
    }

    @Test
    void node_onLoopbackOnly_isReachedByTheClientInItsNetwork() throws Exception {
        String[] bound = {"-kernel", "inet_dist_use_interface", "{127,0,0,1}"};
        node(List.of("erl"), host(3), "x@localhost", PORT + 1, bound);
        inContainer(container(1), "y@localhost", PORT + 1, bound);

        assertThat(withClient(host(3), "local@h3").reaches("x@localhost")).isTrue();
        assertThat(inContainer(container(1), "tool@c0ffee", PORT).reaches("y@localhost")).isTrue();
    }

    @Test
    void container_behindARelay_passesTheDoctorOfAnotherHost() throws Exception {
        inContainer(container(1), "near@172.17.0.2", PORT);
        inContainer(container(2), "far@172.17.0.2", PORT);

        assertThat(host(1).epmesh("doctor", "far@172.17.0.2").orFail().out())
                .contains("far@172.17.0.2 answers there", "nodes without it find no epmd");
    }

    @Test
    void container_thatOtherHostsCannotReach_getsBothRemedies() throws Exception {
        inContainer(container(3), "lost@abc", PORT);
        ErlangNode caller = inContainer(container(4), "lost@def", PORT);
        String[] remedies = {"bridge network", "relay = module", "publish its port"};

        assertThat(diagnosis(caller, "lost@abc")).startsWith("{pang,").contains(remedies);
        Finished doctor = host(4).epmesh("doctor", "lost@abc");
        assertThat(doctor.out().replaceAll("\\s+", " ")).contains(remedies);
        assertThat(doctor.exit()).isOne();
    }

    @Test
    void doctor_whereANameLeadsIntoAnotherNetwork_warns() throws Exception {
        String before = host(4).run("cat", "/etc/hosts").orFail().out();
        hosts.write(host(4), "hosts", before.replace(host(3).address(), "10.101.0.3"));
        try {
            assertThat(host(4).epmesh("doctor").out())
                    .contains("resolves h3 to 10.101.0.3")
                    .doesNotContain("resolves h2");
        } finally {
            hosts.write(host(4), "hosts", before);
        }
    }

    @Test
    @Tag("long")
    void replicas_disconnectedWhileAPeerIsDown_reconnect() throws Exception {
        ErlangNode near = replica(container(1), "app@aaa");
        ErlangNode far = replica(container(2), "app@bbb");
        awaitCluster(far, "[app@aaa]");
        awaitCluster(near, "[app@bbb]");

        peers.get(1).kill();
        try {
            assertThat(far.eval("disconnect_node(app@aaa)."))
                    .as("still connected")
                    .isEqualTo("true");
            awaitCluster(far, "[]");
            assertThat(diagnosis(far, "app@aaa")).contains("no peer answers there");
        } finally {
            peers.get(1).restart();
            peers.get(1).awaitHttp();
        }
        awaitCluster(far, "[app@aaa]");
        awaitCluster(near, "[app@bbb]");
    }

    /// The restarted peer lists neither the paused node nor the killed node. It can prove only the
    /// killed node dead, so only that node's connection may be closed.
    @Test
    void container_pausedWhileItsPeerRestarts_staysConnected() throws Exception {
        String[] ticks = {"-kernel", "net_ticktime", Ticks.NEVER};
        ErlangNode paused = inContainer(container(1), "paused@aaa", PORT, ticks);
        ErlangNode ended = inContainer(host(9), "ended@bbb", PORT, ticks);
        ErlangNode far = inContainer(container(2), "far@ccc", PORT, ticks);
        assertThat(far.reaches("paused@aaa") && far.reaches("ended@bbb")).isTrue();
        assertThat(far.eval("monitor_node(paused@aaa, true).")).isEqualTo("true");

        SavedNodes.await(host(1), "paused");
        container(1).signal("STOP", paused.process());
        peers.getFirst().kill();
        ended.kill();
        peers.getFirst().restart();
        peers.getFirst().awaitHttp();
        awaitCluster(far, "[paused@aaa]");
        container(1).signal("CONT", paused.process());

        assertThat(far.reaches("paused@aaa")).isTrue();
        assertThat(far.eval("receive Down -> Down after 0 -> none end.")).isEqualTo("none");
    }

    /// The node's timeout for a stuck connection is over long before the peer is back.
    @Test
    void container_stoppedWhileItsPeerRestarts_deliversItsLastMessage() throws Exception {
        ErlangNode sink = inContainer(container(2), "sink@5ee", PORT);
        assertThat(sink.eval("register(sink, spawn(timer, sleep, [infinity])).")).isEqualTo("true");
        String times = "[{flush_stuck,1},{all,%d}]".formatted(HANG_MILLIS);
        ErlangNode job = inContainer(container(1), "job@5ee", PORT, "-epmesh", "times", times);
        assertThat(job.reaches("sink@5ee")).isTrue();

        peers.getFirst().kill();
        try {
            eventually().until(() -> job.eval("epmesh_streams_api:are_waiting().").equals("true"));
            assertThat(job.eval("{sink, sink@5ee} ! last.")).isEqualTo("last");
            container(1).signal("TERM", job.process());
        } finally {
            peers.getFirst().restart();
            peers.getFirst().awaitHttp();
        }

        eventually()
                .untilAsserted(() ->
                        assertThat(sink.eval("process_info(whereis(sink), messages)."))
                                .isEqualTo("{messages,[last]}"));
    }

    private static Host host(int number) {
        return hosts.host(number);
    }

    private static Host container(int ofHost) {
        return hosts.host(4 + ofHost);
    }

    private static String data(int host, String file) {
        return host(host).directory().resolve("data").resolve(file).toString();
    }

    private static String diagnosis(ErlangNode caller, String node) throws Exception {
        return caller.eval("epmesh:diagnose('%s').".formatted(node));
    }

    private static void awaitCluster(ErlangNode node, String others) {
        eventually()
                .untilAsserted(
                        () -> assertThat(node.eval("lists:sort(nodes()).")).isEqualTo(others));
    }

    private ErlangNode replica(Host container, String name) throws Exception {
        ErlangNode node =
                inContainer(
                        container,
                        name,
                        PORT,
                        "-epmesh",
                        "auto_connect",
                        "\"app@*\"",
                        "-kernel",
                        "net_ticktime",
                        Ticks.NEVER);
        assertThat(node.eval("application:start(epmesh).")).isEqualTo("ok");
        return node;
    }

    private ErlangNode withClient(Host host, String name) throws Exception {
        return node(
                List.of("erl"),
                host,
                name,
                PORT,
                "-pa",
                ebin.toString(),
                "-epmd_module",
                "epmesh_epmd");
    }

    private ErlangNode inContainer(Host container, String name, int port, String... flags)
            throws Exception {
        return node(BridgeNetworks.erl(ebin), container, name, port, flags);
    }

    /// Starts a node, and waits until all peers know it.
    private ErlangNode node(List<String> erl, Host host, String name, int port, String... flags)
            throws Exception {
        List<String> command = new ArrayList<>(erl);
        command.addAll(List.of("+S", "1:1", "+sbwt", "none", "-connect_all", "false"));
        ErlangNode node = ErlangNode.launchWith(command, host, name, port, flags);
        nodes.add(node);
        node.awaitStart();
        if (name.endsWith("@localhost")) {
            return node; // only its own peer lists it
        }
        for (Host each : hosts.all().subList(0, 4)) {
            eventually().untilAsserted(() -> assertThat(each.get("/api/v1/names")).contains(name));
        }
        return node;
    }
}
