package io.epmesh.core.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.report.Status;
import io.epmesh.api.report.Status.Lag;
import io.epmesh.api.report.Status.PeerRef;
import io.epmesh.gossip.Digest;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.gossip.discovery.NetworkReport;
import io.epmesh.gossip.status.Difference;
import io.epmesh.gossip.status.PeerReport;
import io.epmesh.gossip.status.Reach;
import io.epmesh.gossip.status.Vitals;
import io.epmesh.names.MeshState;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ConvergenceTest {
    private static final Digest ONE = new Digest(1, 1);
    private static final Digest OTHER = new Digest(9, 9);

    private final MeshState mesh = new MeshState();
    private final Convergence convergence =
            new Convergence(
                    () -> mesh.table(1),
                    _ -> {
                        throw new AssertionError("nobody asks");
                    },
                    () -> NetworkReport.EMPTY);

    ConvergenceTest() {
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.describe(2, "10.0.0.2", "h2");
        mesh.describe(3, "10.0.0.3", "h3");
    }

    @Test
    void status_ofTwoDigests_listsOursFirst() {
        Map<PeerId, Optional<PeerReport>> reports = new LinkedHashMap<>();
        reports.put(id(1), report(OTHER));
        reports.put(id(2), report(ONE));
        reports.put(id(3), Optional.empty());
        reports.put(id(4), Optional.empty());

        Status status = convergence.status(reports);

        assertThat(status.converged()).isFalse();
        assertThat(status.groups())
                .extracting(group -> group.peers().getFirst().host())
                .containsExactly("h1", "h2");
        assertThat(status.silent()).extracting(PeerRef::host).containsExactly("h3", "");
    }

    @Test
    void status_ofOneDigest_isConvergedUnlessSomeoneIsSilent() {
        assertThat(convergence.status(Map.of(id(1), report(ONE), id(2), report(ONE))))
                .satisfies(status -> assertThat(status.converged()).isTrue())
                .satisfies(status -> assertThat(status.groups()).hasSize(1));
        assertThat(convergence.status(Map.of(id(1), report(ONE), id(2), Optional.empty())))
                .satisfies(status -> assertThat(status.converged()).isFalse());
    }

    @Test
    void status_ofALaggingPeer_listsItsLagsLargestFirst() {
        PeerReport behind =
                new PeerReport(
                        ONE,
                        Optional.of(
                                new PeerReport.Measurement(
                                        new Vitals(60_000, 70, 5),
                                        Duration.ofMillis(2),
                                        Duration.ofMillis(-1))),
                        List.of(
                                new Difference(Optional.of(id(3)), 1, 0),
                                new Difference(Optional.empty(), 0, 5)));

        PeerRef peer =
                convergence
                        .status(Map.of(id(1), report(OTHER), id(2), Optional.of(behind)))
                        .groups()
                        .getLast()
                        .peers()
                        .getFirst();

        assertThat(peer.lags())
                .containsExactly(new Lag("", "", 0, 5), new Lag(id(3).toString(), "h3", 1, 0));
        assertThat(peer.measurement())
                .contains(
                        new Status.Measurement(
                                Duration.ofMinutes(1),
                                70,
                                Duration.ofMillis(2),
                                Duration.ofMillis(-1)));
    }

    @Test
    void status_afterPeersHaveDiffered_saysForHowLong() {
        convergence.status(Map.of(id(1), report(ONE), id(2), report(OTHER)));
        Status after = convergence.status(Map.of(id(1), report(ONE), id(2), report(ONE)));

        assertThat(after.divergence().count()).isEqualTo(1);
        assertThat(after.divergence().last()).isEqualTo(after.divergence().p99()).isPresent();
        assertThat(after.divergence().differing()).isEmpty();
    }

    /// A status request must not start background polling, even if the peers disagree.
    @Test
    void status_divergedMesh_sendsOnlyOneQuery() throws Exception {
        BlockingQueue<Reach> queries = new LinkedBlockingQueue<>();
        var diverged =
                Map.of(
                        id(1),
                        report(ONE),
                        id(2),
                        report(OTHER),
                        id(3),
                        Optional.<PeerReport>empty());
        Convergence counted =
                new Convergence(
                        () -> mesh.table(1),
                        reach -> {
                            queries.add(reach);
                            return CompletableFuture.completedStage(diverged);
                        },
                        () -> NetworkReport.EMPTY);

        assertThat(counted.ask().toCompletableFuture().get().converged()).isFalse();

        assertThat(queries.poll()).isEqualTo(Reach.MESH);
        assertThat(queries.poll(1, TimeUnit.SECONDS)).isNull();
    }

    @Test
    void ask_peerComesUpDuringTheQuery_isSilent() throws Exception {
        mesh.phase(2, Phase.ORPHANED);
        mesh.phase(3, Phase.ORPHANED);
        var query = new CompletableFuture<Map<PeerId, Optional<PeerReport>>>();
        Convergence asking =
                new Convergence(() -> mesh.table(1), _ -> query, () -> NetworkReport.EMPTY);
        var all = asking.ask().toCompletableFuture();

        mesh.phase(2, Phase.LIVING);
        query.complete(Map.of(id(1), report(ONE)));

        assertThat(all.get().silent()).extracting(PeerRef::host).containsExactly("h2");
        assertThat(all.get().converged()).isFalse();
        assertThat(asking.askNearby().toCompletableFuture().get().silent()).isEmpty();
    }

    private static Optional<PeerReport> report(Digest digest) {
        return Optional.of(new PeerReport(digest, Optional.empty(), List.of()));
    }

    private static PeerId id(int number) {
        return MeshState.id(number);
    }
}
