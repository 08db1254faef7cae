package io.epmesh.chaos.scenarios.mesh;

import static io.epmesh.chaos.hosts.Polling.HANG;
import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Workplace;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// On a new host, `epmesh wait` must not return while the nodes of other hosts still use the old
/// hosts file. They could not connect to the new host's node, so `global` would disconnect it.
/// These hosts have no DNS.
final class NewHostTest {
    /// How long a node goes on using the hosts file that it has read.
    private static final Duration REREAD = Duration.ofSeconds(5);

    @Test
    void wait_lastsUntilRunningNodesResolveTheHost_onlyIfItIsNew() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            hosts.forgetNames();
            Host h1 = hosts.host(1);
            Host h2 = hosts.host(2);
            Peer.first(h1).awaitEpmd();
            assertReadyOnceJoined(h1);

            Peer newcomer = newHost_isResolvedAfterWait(hosts, h1, h2);

            newcomer.stop();
            newcomer.restart();
            assertReadyOnceJoined(h2);

            h2.epmesh("leave").orFail();
            eventually().until(() -> !newcomer.isRunning());
            long start = System.nanoTime();
            newcomer.restart();
            assertWaitsForNodes(h2, start);

            // Each process on a test host has its own UTS namespace, so a restart undoes this.
            String pid = Long.toString(newcomer.process().pid());
            start = System.nanoTime();
            Commands.run("nsenter", "--uts", "--target", pid, "hostname", "leased").orFail();
            assertWaitsForNodes(h2, start);

            newcomer.stop();
            start = System.nanoTime();
            newcomer.restart();
            assertWaitsForNodes(h2, start);
        }
    }

    /// The hosts stay partitioned until h1's node has just read its hosts file. That is the worst
    /// case, because the node then caches the old file for the longest time.
    private static Peer newHost_isResolvedAfterWait(Hosts hosts, Host h1, Host h2)
            throws Exception {
        hosts.cut(h1, h2);
        Peer newcomer = Peer.start(h2, "join = " + h1.address());
        newcomer.awaitHttp();
        String erl = "ERL_INETRC=data/inetrc erl -sname a";
        ErlangNode member = ErlangNode.shell(Workplace.of(h1), erl, "a");
        member.awaitStart();
        assertThat(member.eval("inet:getaddr(h2, inet).")).startsWith("{error,");

        long start = System.nanoTime();
        hosts.heal();
        assertWaitsForNodes(h2, start);
        eventually() // on a busy machine the member's peer may have stalled
                .untilAsserted(() ->
                        assertThat(h1.directory().resolve("data/hosts")).content().contains(" h2"));
        assertThat(member.eval("inet:getaddr(h2, inet).")).startsWith("{ok,");
        assertThat(h2.get("/readyz?mesh")).contains("true");
        return newcomer;
    }

    /// @param start a time before the peer has joined
    private static void assertWaitsForNodes(Host host, long start) {
        host.epmesh("wait", "--timeout", HANG.toSeconds() + "s").orFail();
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(REREAD);
    }

    private static void assertReadyOnceJoined(Host host) {
        eventually().until(() -> host.api("status").path("joined").asBoolean());
        assertThat(host.get("/readyz?mesh")).contains("true");
    }
}
