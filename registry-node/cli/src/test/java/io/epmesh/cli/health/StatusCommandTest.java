package io.epmesh.cli.health;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.FakeRelayMesh;
import io.epmesh.api.Samples;
import io.epmesh.api.config.SoftwareVersion;
import io.epmesh.api.report.DivergenceTimes;
import io.epmesh.api.report.Status;
import io.epmesh.cli.Epmesh;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Timings;
import io.epmesh.core.session.SessionServer;
import io.epmesh.gossip.discovery.NetworkReport;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StatusCommandTest {
    private final FakeRelayMesh mesh = new FakeRelayMesh();
    private final SessionServer server = new SessionServer(mesh, List.of());
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void status_exitCodeTellsConvergence() {
        assertThat(run("status")).isEqualTo(1);
        assertThat(out.toString(UTF_8))
                .isEqualTo(
                        """
                        PEER  UPTIME  ROUND-TRIP  MEMORY  CLOCK
                        h1    ?                   ?
                        h2    60 min  1.3 ms      72 MiB  -3 ms

                        Peers with the same digest have the same data:
                        DIGEST  PEERS
                        cafe    h1
                        f00d    h2

                        h2 lacks 4 changes in the names of h1
                        h2 lacks 1 change and is 2 changes ahead in the mappings and cuts
                        h2 disagrees on the state of the names of ffeeddccbbaa99887766554433221100
                        mesh       epmesh
                        this peer  h1, joined
                        hosts      2 of 4 up; not answering: 0123456789abcdef0123456789abcdef \
                        ffeeddccbbaa99887766554433221100
                        nodes      1 registered
                        mappings   1; 1 name in conflict, see 'epmesh mappings'
                        cuts       1 in force; 'epmesh cables' lists them, 'epmesh fix --all' ends them
                                   traffic blocked one way between *@h2 and a@h1, 9 min left
                        dashboard  off
                        PROBLEM    the peer h1 runs epmesh 0.1.0, but version %s works only with %s \
                        or newer: upgrade that peer, one release at a time

                        not converged for 0.8 s (the peers that answer disagree; \
                        0123456789abcdef0123456789abcdef ffeeddccbbaa99887766554433221100 \
                        may have other data)
                        """
                                .formatted(SoftwareVersion.text(), SoftwareVersion.OLDEST_PEER));
        mesh.status =
                CompletableFuture.completedFuture(
                        new Status(
                                Samples.ID_1,
                                true,
                                List.of(),
                                List.of(),
                                DivergenceTimes.Summary.NONE));
        assertThat(run("status")).isZero();
        assertThat(out.toString(UTF_8).lines())
                .last()
                .asString()
                .startsWith("converged ")
                .endsWith("may have other data)");
        assertThat(run("status", "--format=json")).isZero();
        assertThat(out.toString(UTF_8))
                .contains("\"converged\":true")
                .doesNotContain("not converged");
    }

    @Test
    void status_manyDeadHosts_namesAFew_butJsonHasAll() {
        mesh.peers = Samples.withDeadPeers(100);
        run("status");
        assertThat(out.toString(UTF_8)).contains("dead4 and 96 more", "forget --orphaned");
        assertThat(out.toString(UTF_8)).doesNotContain("dead50");
        run("status", "--format=json");
        assertThat(out.toString(UTF_8)).contains("\"dead100\"", "\"mesh\":\"epmesh\"");
    }

    @Test
    void status_namesOrphansAndASeedThatWasNeverReached() {
        mesh.status =
                CompletableFuture.completedFuture(
                        new Status(
                                Samples.ID_1,
                                true,
                                List.of(),
                                List.of(),
                                DivergenceTimes.Summary.NONE,
                                NetworkReport.of(Samples.NOT_JOINED.problems())));
        mesh.readiness = _ -> Samples.NOT_JOINED;
        assertThat(run("status")).isZero();
        assertThat(out.toString(UTF_8))
                .contains("not answering: ffee", "join h1: is down: start it", "not joined")
                .doesNotContain("converged");
        assertThat(run("status", "--format=json")).isZero();
        assertThat(out.toString(UTF_8))
                .contains("\"joined\":false", "\"orphaned\":[{\"id\"", "\"target\":\"h1\"");
    }

    @Test
    void status_ofTwoPeersWithOneName_addsTheirIds() {
        var answered =
                List.of(
                        new Status.PeerRef(Samples.ID_1, "h1"),
                        new Status.PeerRef("a".repeat(32), "h5"));
        mesh.status =
                CompletableFuture.completedFuture(
                        new Status(
                                Samples.ID_1,
                                false,
                                List.of(new Status.Group("cafe", answered)),
                                List.of(new Status.PeerRef("b".repeat(32), "h5")),
                                DivergenceTimes.Summary.NONE));
        assertThat(run("status")).isEqualTo(1);
        assertThat(out.toString(UTF_8))
                .contains("2 of 4 up", "h5(bbbbbbbb) may have other data")
                .doesNotContain("cafe");
    }

    @Test
    void status_peerJoinsAfterTheQuery_isListedAsNotAnswering() {
        var alone = new Status.Group("cafe", List.of(new Status.PeerRef(Samples.ID_1, "h1")));
        mesh.status =
                CompletableFuture.completedFuture(
                        new Status(
                                Samples.ID_1,
                                true,
                                List.of(alone),
                                List.of(),
                                DivergenceTimes.Summary.NONE));
        mesh.peers = List.of(Samples.SELF, Samples.NEWCOMER);
        assertThat(run("status")).isEqualTo(1);
        assertThat(out.toString(UTF_8).lines())
                .contains(
                        "hosts      1 of 2 up; not answering: h9",
                        "not converged (the peers that answer agree; h9 may have other data)");
    }

    private int run(String... arguments) {
        out.reset();
        return Epmesh.run(
                new Terminal(
                        new PrintStream(out, true, UTF_8),
                        new PrintStream(out, true, UTF_8),
                        Map.of("EPMESH_PEER", "127.0.0.1:" + server.port()),
                        Timings.LONG_TIMEOUTS),
                _ -> 0,
                arguments);
    }
}
