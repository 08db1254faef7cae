package io.epmesh.addon.http.metrics;

import static io.epmesh.base.Waits.HANG;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.dns.DnsStatistics;
import io.epmesh.addon.relay.MeshRules;
import io.epmesh.api.Samples;
import io.epmesh.api.report.DivergenceTimes;
import io.epmesh.api.report.Status;
import io.epmesh.core.mesh.FakeMesh;
import io.epmesh.epmd.admission.EpmdStatistics;
import io.epmesh.gossip.MembershipStatistics;
import io.epmesh.gossip.runtime.GossipStatistics;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/// Tests the metrics text. The gossip and relay threads supply the figures, but must not format
/// them, because that visits all names of the mesh.
class PeerMetricsTest {
    private final FakeMesh mesh = new FakeMesh();
    private final AtomicReference<Optional<Thread>> writer =
            new AtomicReference<>(Optional.empty());

    @Test
    void text_isNotFormattedOnTheSupplyingThread() throws Exception {
        assertThat(scrape()).contains("epmesh_sessions 0");
        assertThat(writer.get()).isPresent().get().isNotEqualTo(Thread.currentThread());
    }

    @Test
    void writerIds_areShown() throws Exception {
        assertThat(scrape()).contains("epmesh_writer_ids 7\n");
    }

    @Test
    void conflicts_includeThoseBetweenMappings() throws Exception {
        assertThat(mesh.mappings.getFirst().conflicts()).isNotEmpty();
        assertThat(scrape()).contains("epmesh_conflicts 1\n");

        mesh.mappings = List.of();
        assertThat(scrape()).contains("epmesh_conflicts 0\n");
    }

    @Test
    void peerThatHasNotJoined_isNotConverged() throws Exception {
        mesh.status =
                CompletableFuture.completedFuture(
                        new Status(
                                Samples.ID_1,
                                true,
                                List.of(),
                                List.of(),
                                DivergenceTimes.Summary.NONE));
        assertThat(scrape())
                .contains(
                        "epmesh_joined 1\n",
                        "epmesh_converged 1\n",
                        "epmesh_mesh_info{mesh=\"staging\"} 1\n");

        mesh.readiness = _ -> Samples.readiness(false, false);
        assertThat(scrape()).contains("epmesh_joined 0\n", "epmesh_converged 0\n");
    }

    private String scrape() throws Exception {
        try (MeshRules rules =
                new MeshRules(
                        () -> mesh.history().table(),
                        _ -> new CompletableFuture<>(),
                        _ -> {},
                        _ -> {})) {
            PeerMetrics metrics =
                    new PeerMetrics(
                            "staging",
                            mesh,
                            rules,
                            this::epmd,
                            PeerMetricsTest::gossip,
                            Optional::empty,
                            () -> 0L,
                            () -> DnsStatistics.NONE);
            return metrics.text().toCompletableFuture().get(HANG.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private EpmdStatistics epmd() {
        writer.set(Optional.of(Thread.currentThread()));
        return new EpmdStatistics(0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
    }

    private static GossipStatistics gossip() {
        return new GossipStatistics(
                List.of(),
                List.of(),
                0,
                0,
                0,
                7,
                new MembershipStatistics(1, 0, 0),
                new GossipStatistics.Timings(Duration.ZERO, List.of()));
    }
}
