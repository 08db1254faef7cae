package io.epmesh.core.mesh;

import io.epmesh.api.report.DivergenceTimes;
import io.epmesh.api.report.Status;
import io.epmesh.api.report.Status.Lag;
import io.epmesh.api.report.Status.Measurement;
import io.epmesh.api.report.Status.PeerRef;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.discovery.NetworkReport;
import io.epmesh.gossip.status.Difference;
import io.epmesh.gossip.status.PeerReport;
import io.epmesh.gossip.status.Reach;
import io.epmesh.names.table.NameTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/// Finds out whether all peers have the same data, and tracks how long they have differed. Each
/// call sends one status query, and nothing is sent between calls. Thread-safe.
public final class Convergence {
    /// The most lags reported for one peer, so that an answer for hundreds of peers fits into a
    /// frame.
    private static final int MAX_LAGS = 20;

    /// Answers arrive on the gossip thread, which must not be delayed.
    private static final Executor OFF_GOSSIP_THREAD = Thread.ofVirtual().name("agreement")::start;

    private final Supplier<NameTable> table;
    private final StatusQueries statusQueries;
    private final Supplier<NetworkReport> network;
    private final AtomicReference<DivergenceTimes> divergence =
            new AtomicReference<>(DivergenceTimes.NONE);

    /// Sends a status query to other peers through gossip.
    public interface StatusQueries {
        CompletionStage<Map<PeerId, Optional<PeerReport>>> start(Reach reach);
    }

    public Convergence(
            Supplier<NameTable> table,
            StatusQueries statusQueries,
            Supplier<NetworkReport> network) {
        this.table = table;
        this.statusQueries = statusQueries;
        this.network = network;
    }

    /// Asks all peers, which takes up to 1.5 s.
    CompletionStage<Status> ask() {
        return statusQueries
                .start(Reach.MESH)
                .thenApplyAsync(
                        reports -> status(withUnasked(reports)).with(network.get()),
                        OFF_GOSSIP_THREAD);
    }

    /// Adds the peers that came up during the status query. They are reported as silent, because
    /// their data may differ.
    private Map<PeerId, Optional<PeerReport>> withUnasked(
            Map<PeerId, Optional<PeerReport>> reports) {
        Map<PeerId, Optional<PeerReport>> all = new LinkedHashMap<>(reports);
        for (PeerId peer : table.get().snapshot().livingOthers()) {
            all.putIfAbsent(peer, Optional.empty());
        }
        return all;
    }

    /// Queries only this peer's gossip neighbours. They may agree while the mesh does not, so the
    /// result is left out of the divergence statistics.
    CompletionStage<Status> askNearby() {
        return statusQueries
                .start(Reach.NEIGHBOURS)
                .thenApplyAsync(
                        reports -> status(reports, (_, _) -> divergence.get()), OFF_GOSSIP_THREAD);
    }

    /// Groups all peers by their digests, and updates the divergence statistics.
    Status status(Map<PeerId, Optional<PeerReport>> reports) {
        return status(
                reports,
                (agree, digests) ->
                        divergence.updateAndGet(
                                it -> it.checked(agree, digests, System.nanoTime())));
    }

    /// @param times how long peers have differed, given whether they agree now, and their digests
    private Status status(
            Map<PeerId, Optional<PeerReport>> reports,
            BiFunction<Boolean, Set<String>, DivergenceTimes> times) {
        NameTable now = table.get();
        String self = now.snapshot().self().toString();
        Map<String, List<PeerRef>> groups = new TreeMap<>();
        List<PeerRef> silent = new ArrayList<>();
        reports.forEach((peer, report) -> {
            if (report.isPresent()) {
                groups.computeIfAbsent(report.get().digest().toString(), _ -> new ArrayList<>())
                        .add(ref(now, peer, report.get()));
            } else {
                silent.add(new PeerRef(peer.toString(), host(now, peer)));
            }
        });
        List<Status.Group> grouped = new ArrayList<>();
        groups.forEach((digest, peers) -> {
            peers.sort(Comparator.comparing(PeerRef::host).thenComparing(PeerRef::id));
            grouped.add(new Status.Group(digest, peers));
        });
        grouped.sort(Comparator.comparing(group -> !isIn(group, self)));
        boolean converged = groups.size() == 1 && silent.isEmpty();
        return new Status(
                self,
                converged,
                grouped,
                silent,
                times.apply(converged, groups.keySet()).summary());
    }

    private static PeerRef ref(NameTable table, PeerId peer, PeerReport report) {
        return new PeerRef(
                peer.toString(),
                host(table, peer),
                report.measurement()
                        .map(it ->
                                new Measurement(
                                        it.vitals().uptime(),
                                        it.vitals().residentBytes(),
                                        it.roundTrip(),
                                        it.clockAhead())),
                report.differences().stream()
                        .map(it -> lag(table, it))
                        .sorted(Comparator.comparingLong((Lag it) -> -it.missing() - it.ahead()))
                        .limit(MAX_LAGS)
                        .toList());
    }

    private static Lag lag(NameTable table, Difference difference) {
        return new Lag(
                difference.owner().map(PeerId::toString).orElse(""),
                difference.owner().map(owner -> host(table, owner)).orElse(""),
                difference.missing(),
                difference.ahead());
    }

    private static boolean isIn(Status.Group group, String peer) {
        return group.peers().stream().anyMatch(one -> one.id().equals(peer));
    }

    private static String host(NameTable table, PeerId peer) {
        return table.description(peer).map(d -> d.hosts().getFirst()).orElse("");
    }
}
