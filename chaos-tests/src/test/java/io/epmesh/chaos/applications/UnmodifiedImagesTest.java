package io.epmesh.chaos.applications;

import static io.epmesh.chaos.applications.ApplicationHosts.awaitText;
import static io.epmesh.chaos.applications.ApplicationHosts.launch;
import static io.epmesh.chaos.applications.ApplicationHosts.selectOtp;
import static io.epmesh.chaos.applications.ApplicationHosts.write;
import static io.epmesh.chaos.hosts.Polling.HANG_MILLIS;
import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.BridgeNetworks;
import io.epmesh.chaos.hosts.Deadlines;
import io.epmesh.chaos.hosts.ErlangClient;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Timed;
import io.epmesh.chaos.hosts.TlsMesh;
import io.epmesh.chaos.hosts.Workplace;
import io.epmesh.chaos.manual.Recipe;
import io.epmesh.chaos.programs.Ejabberd;
import io.epmesh.chaos.programs.RabbitMq;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests unmodified programs that load the Erlang client only through the environment variables
/// from the manual. The containers h1 and h3 run on the host h4, and h2 on h5. A container resolves
/// only its own name and that of its peer.
final class UnmodifiedImagesTest {
    private static final String VARIABLES =
            """
            ERL_AFLAGS="-args_file /epmesh/vm.args"
            RELEASE_MODE=interactive
            CODE_LOADING_MODE=interactive
            EPMESH_PEER=peer
            EPMESH_AUTO_CONNECT="my_app@*"
            """;
    private static final String FLAGS = "-pa …/epmesh/ebin -epmd_module epmesh_epmd";
    private static final String NO_EPMD = "-start_epmd false";

    /// A short-lived node like a release's `rpc` command. It prints the host of `my_app@web`, and
    /// the nodes to which it was connected automatically before the call.
    private static final String RPC =
            """
            erl -hidden -sname rpc-1-my_app@web -setcookie chaos -noinput -eval 'Own = \
            nodes(connected), io:format("~p~p", [rpc:call(my_app@web, net_adm, localhost, []), \
            Own]), halt().'
            """;

    @TempDir private static Path volume;
    private static Hosts hosts;
    private static final List<Peer> peers = new ArrayList<>();

    /// More flags for every VM of a test.
    private String flags = "";

    /// A shell command that changes the client's deadlines in every VM of a test.
    private String deadlines = "";

    @BeforeAll
    static void start() throws Exception {
        hosts = Hosts.start(5);
        List<Host> mesh = hosts.all().subList(3, 5);
        Path key = volume.resolve("mesh.pem");
        host(4).epmesh("keys", "new", key.toString()).orFail();
        BridgeNetworks.attach(host(4), host(1), host(3));
        BridgeNetworks.attach(host(5), host(2));
        for (Host host : mesh) {
            String advertise = "advertise = " + host.address();
            peers.add(
                    Peer.withKey(
                            host, key, mesh, BridgeNetworks.ALLOW, advertise, "relay = module"));
        }
        for (int i = 1; i <= 3; i++) {
            String own = "172.17.0.%d h%d\n".formatted(i == 3 ? 3 : 2, i);
            hosts.write(host(i), "hosts", "127.0.0.1 localhost\n172.17.0.1 peer\n" + own);
            hosts.write(host(i), "resolv.conf", "nameserver 127.0.0.1\n");
        }
        Path _ = ErlangClient.install(volume);
        Files.writeString(
                volume.resolve("vm.args"),
                Recipe.quote(Application.CLIENT_PAGE, FLAGS).replace("…", volume.toString()));
        peers.forEach(Peer::awaitHttp);
    }

    /// Kills all VMs and epmds in the containers' namespaces, and deletes their files. Only these
    /// tests start processes there.
    @AfterEach
    void emptyContainers() throws IOException {
        for (Host container : hosts.all().subList(0, 3)) {
            run(container, "ip netns pids $(ip netns identify)")
                    .lines()
                    .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
                    .filter(it -> it.info().command().orElse("").matches(".*/(beam.smp|epmd)"))
                    .forEach(ProcessHandle::destroyForcibly);
        }
        for (Host host : List.of(host(4), host(5))) {
            eventually().untilAsserted(() -> assertThat(ApplicationHosts.nodes(host)).isEmpty());
        }
        for (Host container : hosts.all().subList(0, 3)) {
            run(container, "ls -A | grep -vx bin | xargs rm -rf");
        }
    }

    @AfterAll
    static void stop() throws Exception {
        if (hosts != null) {
            hosts.keepLogs("UnmodifiedImagesTest");
            hosts.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", NO_EPMD})
    @Timed
    void tools_whileThePeerHangs_findTheirContainersNodes(String more) throws Exception {
        flags = more;
        deadlines = Deadlines.USUAL_FOR_CLIENT;
        node(host(1), "my_app@web");
        node(host(1), "second@h1");
        peers.getFirst().freeze();
        try {
            assertThat(run(host(1), RPC)).isEqualTo("\"h1\"[]");
            assertThat(run(host(1), "epmd -names")).contains("name my_app ", "name second ");
            assertThat(run(host(1), "erl_call -sname second -c chaos -a 'erlang node'"))
                    .isEqualTo("second@h1");
        } finally {
            peers.getFirst().thaw();
        }
    }

    @Test
    void embeddedEpmd_rejectsOtherContainers_andFailsOverToTheNextNode() throws Exception {
        flags = NO_EPMD;
        ErlangNode first = node(host(1), "first@h1");
        ErlangNode second = node(host(1), "second@h1");
        String ask = "erl_epmd:port_please(first, {172,17,0,2}, %d).";
        assertThat(second.eval(ask.formatted(HANG_MILLIS))).startsWith("{port,");
        // The kernel drops the packets from another container.
        assertThat(node(host(3), "other@h3").eval(ask.formatted(500))).isIn("noport", "closed");

        first.kill();
        eventually()
                .untilAsserted(() ->
                        assertThat(run(host(1), "epmd -names"))
                                .contains("second")
                                .doesNotContain("first"));
    }

    @ParameterizedTest
    @CsvSource({"3, another node at the peer", "2, a node on another host"})
    void duplicateName_staysDisconnectedUntilTheNameIsFree(int container, String holder)
            throws Exception {
        ErlangNode old = node(host(1), "my_app@web");
        ErlangNode other = node(host(5 - container), "my_app@other");
        awaitListed("my_app@web", "my_app@other");
        assertThat(run(host(container), RPC)).isEqualTo("{badrpc,nodedown}[]");
        assertThat(run(host(5 - container), RPC)).isEqualTo("\"h1\"[]");

        flags = "-env EPMESH_WAIT_SECONDS 1";
        ErlangNode duplicate = node(host(container), "my_app@web");
        assertThat(run(host(container), RPC)).isEqualTo("\"h%d\"[]", container);
        String warning = "is taken by " + holder;
        eventually()
                .untilAsserted(() -> assertThat(duplicate.logged().toString()).contains(warning));
        assertThat(duplicate.eval("nodes().")).isEqualTo("[]");
        assertThat(other.eval("rpc:call(my_app@web, net_adm, localhost, []).")).isEqualTo("\"h1\"");

        old.kill();
        eventually()
                .untilAsserted(
                        () -> assertThat(duplicate.eval("nodes().")).isEqualTo("[my_app@other]"));
        assertThat(duplicate.logged().toString()).containsOnlyOnce(warning);
    }

    @Test
    void autoConnect_nodeWithALoopbackName_isSkipped() throws Exception {
        node(host(2), "my_app@h2");
        awaitListed("my_app@h2");
        ErlangNode local = node(host(1), "my_app@localhost");
        assertThat(node(host(3), "my_app@h3").eval("nodes().")).isEqualTo("[my_app@h2]");
        assertThat(local.logged().toString()).containsOnlyOnce("has a loopback name");
    }

    @Test
    void boot_peerNotRunningYet_blocksUntilTheNodeIsConnected() throws Exception {
        node(host(2), "my_app@h2");
        peers.getFirst().kill();
        try {
            String erl = "erl -sname my_app -setcookie chaos -noinput -eval 'io:write({nodes()})'";
            launch(host(1), variables() + erl);
            eventually()
                    .untilAsserted(
                            () -> assertThat(run(host(1), "epmd -names")).contains("my_app"));
        } finally {
            peers.getFirst().restart();
        }
        awaitText(host(1), "output", "]}");
        assertThat(host(1).directory().resolve("output")).content().contains("{[my_app@h2]}");
    }

    /// The release of h2 has the newest OTP.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void mixRelease_isConnectedBeforeItsApplicationStarts(boolean ownCopy) throws Exception {
        TlsMesh.assumePossible();
        String script = "RELEASE_COOKIE=chaos _build/prod/rel/my_app/bin/my_app ";
        for (Host container : pair()) {
            write(
                    container,
                    "mix.exs",
                    """
                    defmodule MyApp.MixProject do
                      use Mix.Project
                      def project, do: [app: :my_app, version: "0.1.0"]
                      def application, do: [mod: {MyApp, []}, extra_applications: [%s]]
                    end
                    """
                            .formatted(ownCopy ? ":epmesh" : ""));
            write(
                    container,
                    "lib/my_app.ex",
                    """
                    defmodule MyApp do
                      def start(_type, _arguments) do
                        IO.inspect(Node.list(), label: :started)
                        Supervisor.start_link([], strategy: :one_for_one)
                      end
                    end
                    """);
            String build = "ERL_LIBS=%s MIX_ENV=prod mix release".formatted(volume);
            ApplicationHosts.run(container, selectOtp(container) + build);
            launch(container, variables() + script + "start");
            awaitText(container, "output", "started: .*\n");
        }
        assertThat(host(2).directory().resolve("output")).hasContent("started: [:my_app@h1]");
        for (Host container : pair()) {
            assertThat(run(container, script + "rpc 'IO.write :code.which(:epmesh)'"))
                    .isEqualTo(volume + "/epmesh/ebin/epmesh.beam");
            assertThat(run(container, script + "stop")).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", NO_EPMD})
    @Tag("long")
    void rebar3Release_connects_andAnswersItsScript(String more) throws Exception {
        flags = more;
        String script = "my_app/_build/prod/rel/my_app/bin/my_app ";
        for (Host container : pair()) {
            ApplicationHosts.run(
                    container, "rebar3 new release my_app; cd my_app; rebar3 as prod release");
            run(container, script + "daemon");
        }
        for (String tool : List.of(script, "USE_NODETOOL=1 " + script)) {
            assertThat(run(host(2), tool + "ping")).isEqualTo("pong\n");
            String nodes = tool + "eval 'lists:member(my_app@h1, nodes()).'";
            eventually().untilAsserted(() -> assertThat(run(host(2), nodes)).isEqualTo("true\n"));
        }
        run(host(2), script + "stop");
    }

    @ParameterizedTest
    @CsvSource({"3, ''", "4, ''", "4, " + NO_EPMD})
    @Tag("long")
    void rabbitMq_formsAClusterFromItsList(int version, String more) throws Exception {
        RabbitMq.assumeInstalled();
        flags = more + " -env EPMESH_AUTO_CONNECT rabbit@*";
        for (Host container : pair()) {
            if (version == 3) {
                RabbitMq.install(container);
            } else {
                RabbitMq.installVersion4(container);
            }
            write(
                    container,
                    "rabbitmq.conf",
                    """
                    cluster_formation.peer_discovery_backend = classic_config
                    cluster_formation.classic_config.nodes.1 = rabbit@h1
                    cluster_formation.classic_config.nodes.2 = rabbit@h2
                    """);
            launch(container, variables() + "rabbitmq-server");
        }
        for (Host container : pair()) {
            awaitText(container, "output", "startup complete|BOOT FAILED");
        }
        assertThat(run(host(2), "rabbitmqctl cluster_status"))
                .containsPattern("Running Nodes.*\\s+rabbit@h1\\s+rabbit@h2\\s");
        assertThat(run(host(2), "rabbitmqctl -n rabbit@h1 eval 'node().'"))
                .isEqualTo("rabbit@h1\n");
    }

    @Test
    @Tag("long")
    void ejabberd_formsAClusterByItsCommands() throws Exception {
        Ejabberd.assumeInstalled();
        for (Host container : pair()) {
            Ejabberd.install(container);
            write(container, "ejabberdctl.cfg", "ERLANG_NODE=ejabberd@" + container);
            run(container, "ejabberdctl start; ejabberdctl started");
        }
        run(host(2), "ejabberdctl --no-timeout join_cluster ejabberd@h1");
        assertThat(run(host(1), "ejabberdctl list_cluster 2>/dev/null").lines())
                .containsExactlyInAnyOrder("ejabberd@h1", "ejabberd@h2");
    }

    private static Host host(int number) {
        return hosts.host(number);
    }

    /// A container of each host.
    private static List<Host> pair() {
        return List.of(host(1), host(2));
    }

    private static void awaitListed(String... nodes) {
        for (Host host : List.of(host(4), host(5))) {
            eventually().untilAsserted(() -> assertThat(host.get("/api/v1/names")).contains(nodes));
        }
    }

    /// Shell commands that set the manual's variables. `EPMESH_WAIT_SECONDS` is so large that a
    /// command-line tool that wrongly waits at boot times out the test.
    private String variables() {
        String block =
                Recipe.quote(Application.CLIENT_PAGE, VARIABLES)
                        .replace("/epmesh/vm.args", volume.resolve("vm.args") + " " + flags);
        return "%sset -a\n%sEPMESH_WAIT_SECONDS=600 ERL_FLAGS='+S 1:1 +sbwt none %s'\n"
                .formatted(deadlines, block, ErlangNode.SETUP_TIME);
    }

    private String run(Host container, String commands) throws IOException {
        return ApplicationHosts.run(container, variables() + "exec 2>&1\n" + commands);
    }

    private ErlangNode node(Host container, String name) throws Exception {
        ErlangNode node =
                ErlangNode.shell(
                        Workplace.of(container), variables() + "exec erl -sname " + name, name);
        node.awaitStart();
        return node;
    }
}
