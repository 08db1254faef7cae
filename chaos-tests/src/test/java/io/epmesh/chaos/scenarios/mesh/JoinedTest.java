package io.epmesh.chaos.scenarios.mesh;

import static io.epmesh.chaos.hosts.Polling.HANG;

import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.manual.Recipe;
import io.epmesh.chaos.manual.RecipeRun;
import org.junit.jupiter.api.Test;

/// A peer must not present incomplete data as complete, either before it has joined the mesh or
/// after a restart.
final class JoinedTest {
    /// Prints the status of an HTTP resource.
    private static final String GET =
            "exec 3<>/dev/tcp/127.0.0.1/4371; printf 'GET '$1' HTTP/1.0\\r\\nHost: localhost\\r\\n\\r\\n'"
                    + " >&3; head -n 1 <&3";

    @Test
    void peer_listsNodesOnlyWhenItHasJoined_andKeepsHostsOverARestart() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            hosts.forgetNames();
            RecipeRun run = new RecipeRun(hosts);
            hosts.cut(hosts.host(1), hosts.host(2));
            newPeer_thatReachesNobody_waits(run);
            hosts.heal();
            peers_thatHaveMet_listAllNodes(run);
            silentHost_staysKnownOverARestart_untilItIsForgotten(run);
            blockedEpmdPort_isNotReady(run);
        }
    }

    @Test
    void peer_returnsWithAnotherKey_hasNotJoined_andDoctorNamesTheKeyOnBothSides()
            throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            follow(
                    new RecipeRun(hosts),
"""
h1$ epmesh keys new ../mesh.pem
h1$ epmesh start --key-file ../mesh.pem --join 10.0.0.1
h2$ epmesh start --key-file ../mesh.pem --join 10.0.0.1
h2$ epmesh wait --timeout HANG
h2$ ^C
h2$ epmesh keys new other.pem
h2$ epmesh start --key-file other.pem --join 10.0.0.1
h2$ epmesh doctor || true
WRONG join …: has a different key
h1$ epmesh doctor || true
WRONG peer h2: has a different key
h2$ epmesh wait --timeout 1s 2>&1; echo $?
…not joined after 1s: join …mesh's key…
1
h1$ epmesh wait --timeout HANG
""");
        }
    }

    private static void newPeer_thatReachesNobody_waits(RecipeRun run) throws Exception {
        follow(
                run,
"""
h1$ epmesh start --insecure-gossip --join h1
h2$ epmesh start --insecure-gossip --join 10.0.0.1
h1$ epmesh wait --timeout HANG
h2$ eval "$(epmesh env)"
h1$ erl -sname app
h2$ erl -sname app
app> inet_res:lookup("app.epmesh.internal", in, a).
[]
h2$ epmesh wait --timeout 1s 2>&1; echo $?
…not joined after 1s: join …: cannot connect to …
1
h2$ epmesh status
PROBLEM join …: cannot connect to …
not joined: …
h2$ epmesh mappings 2>&1
…not caught up since it started, and cannot reach 10.213.77.1. …
h2$ GET /readyz?mesh
HTTP/1.… 503 …
h2$ GET /readyz
HTTP/1.… 200 OK
""");
    }

    private static void peers_thatHaveMet_listAllNodes(RecipeRun run) throws Exception {
        follow(
                run,
"""
h2$ epmesh wait --timeout HANG && grep -q ' h1$' data/hosts
app> [_, _] = inet_res:lookup("app.epmesh.internal", in, a, [{timeout, 120000}]).
h2$ GET /readyz?mesh
HTTP/1.… 200 OK
h2$ epmesh doctor app.epmesh.internal
ok dns: app.epmesh.internal is 10.213.77.1, 10.213.77.2
""");
    }

    private static void silentHost_staysKnownOverARestart_untilItIsForgotten(RecipeRun run)
            throws Exception {
        follow(
                run,
"""
h1$ ^C
h2$ ^C
h2$ epmesh start --insecure-gossip --join 10.0.0.1
h2$ epmesh wait --timeout HANG && grep -q ' h1$' data/hosts
h2$ epmesh status
converged …h1 may have other data)
h2$ epmesh forget h1
h2$ epmesh peers
…h1 left…
h2$ grep -c ' h1$' data/hosts || true
0
h2$ epmesh mappings 2>&1
…has not caught up…
h2$ ^C
h2$ epmesh start --insecure-gossip --gossip-address 10.0.0.2
h2$ test "$(epmesh remove-node a@b 2>&1)" = 'no mapping of a@b'
""");
    }

    private static void blockedEpmdPort_isNotReady(RecipeRun run) throws Exception {
        follow(
                run,
"""
h2$ iptables -w -I INPUT -p tcp --dport 4369 -j REJECT
h2$ GET /readyz
HTTP/1.… 503 …
""");
    }

    private static void follow(RecipeRun run, String lines) throws Exception {
        String commands =
                lines.replace("GET ", "get() { " + GET + "; }; get ")
                        .replace("HANG", HANG.toSeconds() + "s");
        run.follow(Recipe.parse("```\n" + commands + "```\n"));
    }
}
