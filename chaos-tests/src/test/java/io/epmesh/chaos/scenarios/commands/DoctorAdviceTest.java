package io.epmesh.chaos.scenarios.commands;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Mesh;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Workplace;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What `doctor` says about the processes of its host.
@SuppressWarnings("NullAway.Init")
final class DoctorAdviceTest {
    private static Hosts hosts;
    private static Host host;

    @BeforeAll
    static void start() throws Exception {
        hosts = Hosts.start(1);
        host = hosts.host(1);
        Peer.first(host).awaitEpmd();
    }

    @AfterAll
    static void stop() throws IOException {
        if (hosts != null) {
            hosts.close();
        }
    }

    @Test
    void peerAtAnotherEpmdPort_isNamedInsteadOfStartingOne() throws Exception {
        assertThat(host.epmesh("doctor", "--epmd-port", "5369").out())
                .contains("nothing answers on port 5369", "epmesh doctor --epmd-port 4369")
                .doesNotContain("start the peer", "WRONG gossip-port");
    }

    @Test
    void longNamesAndAHostWithoutADot_isWrongUnlessANodeCanConnect() throws Exception {
        try (ErlangNode a = node("-name", "a@h1");
                ErlangNode _ = node("-name", "b@h1")) {
            assertThat(a.reaches("b@h1")).isFalse();
            assertThat(host.epmesh("doctor", "b@h1").out())
                    .contains("WRONG name: a@h1 runs with -name", "'h1' has no dot");
            assertThat(host.epmesh("doctor").out()).contains("without a dot", "a@h1, b@h1");
            try (ErlangNode c = node("-sname", "c@h1")) {
                assertThat(c.reaches("b@h1")).isTrue();
                assertThat(host.epmesh("doctor", "b@h1").orFail().out()).contains("note  name:");
            }
        }
    }

    /// A connecting Erlang node would wait four seconds too, so `doctor` must not report a problem.
    @Test
    @Tag("timing")
    void nodeThatAnswersAfterFourSeconds_isNotWrong() throws Exception {
        try (ErlangNode busy = node("-sname", "busy@h1")) {
            host.signal("STOP", busy.process());
            CompletableFuture<Void> resumed =
                    CompletableFuture.runAsync(
                            () -> host.signal("CONT", busy.process()),
                            CompletableFuture.delayedExecutor(4, TimeUnit.SECONDS));

            String report = host.epmesh("doctor", "busy@h1").out();

            resumed.join();
            assertThat(report).contains("busy@h1 answers there").doesNotContain("WRONG");
        }
    }

    private static ErlangNode node(String flag, String name) throws Exception {
        String erl = "exec erl %s %s %s".formatted(flag, name, ErlangNode.SETUP_TIME);
        ErlangNode node = ErlangNode.shell(Workplace.of(host), erl, name);
        node.awaitStart();
        eventually().untilAsserted(() -> Mesh.checkState(host, name, "up"));
        return node;
    }
}
