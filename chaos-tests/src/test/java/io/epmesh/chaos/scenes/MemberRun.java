package io.epmesh.chaos.scenes;

import static io.epmesh.chaos.hosts.Polling.awaitExit;
import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Rebar3Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// Plays a [MemberScene]. The member must join the cluster by itself, and stay in it while people
/// use its host. No node may ever lose another.
final class MemberRun {
    /// What people do on the member's host, in this order.
    enum Use {
        /// An ordinary node starts there, and a node of h1 calls it.
        SECOND_NODE,
        REMOTE_SHELL,
        RELEASE_PING,
        RELEASE_STOP
    }

    private final MemberScene scene;
    private final MemberStage stage;
    private final Path script = Rebar3Release.script();
    private final Path vmArgs;
    private final Path log;

    private MemberRun(MemberScene scene, MemberStage stage) {
        this.scene = scene;
        this.stage = stage;
        this.vmArgs = stage.host(3).directory().resolve("vm.args");
        this.log = stage.host(3).directory().resolve("log");
    }

    /// Returns the uses that work with plain Erlang, where the member has a fixed port too.
    static Set<Use> withPlainErlang(MemberScene scene) throws Exception {
        try (MemberStage stage = new MemberStage(scene.withDns())) {
            stage.connectHosts();
            MemberRun run = new MemberRun(scene, stage);
            ErlangNode a = run.startCluster();
            String flags = "-kernel inet_dist_listen_min 4380 inet_dist_listen_max 4380";
            return run.play(a, flags + "\n-eval net_adm:ping(a@h1)", EnumSet.allOf(Use.class));
        }
    }

    /// Returns those of `uses` that work with epmesh.
    ///
    /// @param flags the member's flags, besides its name and cookie
    static Set<Use> withEpmesh(MemberScene scene, String flags, Set<Use> uses) throws Exception {
        try (MemberStage stage = new MemberStage(scene)) {
            stage.connectHosts();
            Peer asked = stage.startMesh();
            MemberRun run = new MemberRun(scene, stage);
            ErlangNode a = run.startCluster();
            stage.awaitListed("a@h1", "b@h1", "db@h3");
            if (scene.isAskedPeerDown()) {
                asked.stop();
            }
            return run.play(a, flags, uses);
        }
    }

    /// Starts and connects `a` and `b`, and returns `a`. Its evaluating process gets each
    /// `nodedown`.
    private ErlangNode startCluster() throws Exception {
        ErlangNode _ = stage.startNode(1, "b", "");
        ErlangNode a = stage.startNode(1, "a", "");
        assertThat(a.eval("net_kernel:monitor_nodes(true), net_adm:ping(b@h1).")).isEqualTo("pong");
        return a;
    }

    private Set<Use> play(ErlangNode a, String flags, Set<Use> uses) throws Exception {
        Process member = startMember(flags);
        awaitFullMesh(a, "[a@h1,b@h1,db@h3]");
        eventually()
                .untilAsserted(() ->
                        assertThat(a.eval("rpc:call(db@h3, init, get_status, [])."))
                                .as("the member's boot")
                                .isEqualTo("{started,started}"));
        Set<Use> working = EnumSet.noneOf(Use.class);
        for (Use use : EnumSet.copyOf(uses)) {
            checkNoNodeWasLost(a);
            if (works(use, a, member)) {
                working.add(use);
            }
        }
        return working;
    }

    /// The member may wait for a day, so that a boot that only ends by that timeout fails the test.
    private Process startMember(String flags) throws IOException {
        List<String> lines = new ArrayList<>(List.of("-sname db", "-setcookie chaos", flags));
        lines.addAll(List.of(scene.protocolFlags(), ErlangNode.SETUP_TIME));
        Files.write(vmArgs, lines);
        ProcessBuilder release = release("foreground");
        release.environment().put("EPMESH_AUTO_CONNECT", "a@*");
        release.environment().put("EPMESH_WAIT_SECONDS", "86400");
        return release.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    }

    private boolean works(Use use, ErlangNode a, Process member) throws Exception {
        return switch (use) {
            case SECOND_NODE -> reachesSecondNode(a);
            case REMOTE_SHELL -> {
                openShell();
                awaitFullMesh(a, "[a@h1,b@h1,db@h3,ops@h3]");
                yield true;
            }
            case RELEASE_PING -> Commands.run(release("ping")).out().strip().equals("pong");
            case RELEASE_STOP -> {
                boolean isStopping = Commands.run(release("stop")).exit() == 0;
                if (isStopping) {
                    awaitExit(member);
                }
                yield isStopping;
            }
        };
    }

    private boolean reachesSecondNode(ErlangNode a) throws Exception {
        ErlangNode _ = stage.startOrdinaryNode(3, "later", "-hidden");
        return a.reaches("later@h3");
    }

    /// A remote shell needs a terminal, which `script` provides.
    private void openShell() throws IOException {
        String erl =
                "erl -sname ops -setcookie chaos %s %s -remsh db@h3"
                        .formatted(scene.protocolFlags(), ErlangNode.SETUP_TIME);
        Process _ =
                stage.shell(3, "TERM=xterm exec script -qc '%s' /dev/null".formatted(erl))
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
    }

    private ProcessBuilder release(String command) throws IOException {
        return stage.shell(3, "VMARGS_PATH='%s' exec '%s' %s".formatted(vmArgs, script, command));
    }

    /// Waits until each of these nodes is connected to all others. Only connected nodes are asked,
    /// so the test itself opens no connection.
    private void awaitFullMesh(ErlangNode a, String nodes) throws Exception {
        String views =
                """
                lists:usort([catch lists:sort([N | rpc:call(N, erlang, nodes, [])]) \
                || N <- [node() | nodes()]]).\
                """;
        eventually()
                .untilAsserted(() ->
                        assertThat(a.eval(views))
                                .as("the member said: %s", Files.readString(log))
                                .isEqualTo("[" + nodes + "]"));
        assertThat(a.eval("lists:usort(element(1, rpc:multicall(global, sync, [])))."))
                .isEqualTo("[ok]");
    }

    private static void checkNoNodeWasLost(ErlangNode a) throws Exception {
        assertThat(a.eval("[N || {nodedown, N} <- element(2, process_info(self(), messages))]."))
                .as("the nodes that a@h1 has lost")
                .isEqualTo("[]");
    }
}
