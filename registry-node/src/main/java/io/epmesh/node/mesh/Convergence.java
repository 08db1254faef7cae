package io.epmesh.node.mesh;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.discovery.JoinProblem;
import io.epmesh.gossip.runtime.Gossip;
import io.epmesh.gossip.survey.Difference;
import io.epmesh.gossip.survey.Reach;
import io.epmesh.gossip.survey.Standing;
import io.epmesh.node.mesh.Status.Lag;
import io.epmesh.node.mesh.Status.PeerRef;
import io.epmesh.node.mesh.Status.Told;
import io.epmesh.node.naming.NameTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/// Whether all peers have the same data, and how long they did not. Once a caller finds a
/// difference, this checks every [#AGAIN_MILLIS] until the peers agree, to time the end, but not
/// for longer than [#LOOKING_NANOS] after the last call. Thread-safe.
public final class Convergence {
    /// The time between two checks.
    public static final long AGAIN_MILLIS = 400;

    private static final long LOOKING_NANOS = 60_000_000_000L;

    /// The most lags reported for one peer, so that an answer for hundreds of peers fits into a
    /// frame.
    private static final int LAGS = 20;

    /// Answers arrive on the gossip thread, which must not be held up.
    private static final Executor READER = Thread.ofVirtual().name("agreement")::start;

    private final Supplier<NameTable> table;
    private final Supplier<Gossip> gossip;
    private final Executor again;
    private final Supplier<List<JoinProblem>> joinProblems;
    private final AtomicReference<DivergenceTimes> divergence =
            new AtomicReference<>(DivergenceTimes.NONE);
    private final AtomicBoolean looking = new AtomicBoolean();
    private volatile long askedAt;

    /// @param again runs a task in [#AGAIN_MILLIS], or not at all if this peer is stopping
    public Convergence(
            Supplier<NameTable> table,
            Supplier<Gossip> gossip,
            Executor again,
            Supplier<List<JoinProblem>> joinProblems) {
        this.table = table;
        this.gossip = gossip;
        this.again = again;
        this.joinProblems = joinProblems;
    }

    /// Asks all peers. The answer takes up to 3 s, half of that to wait for a survey under way.
    CompletionStage<Status> ask() {
        askedAt = System.nanoTime();
        return look().thenApply(status -> status.with(joinProblems.get()));
    }

    /// Asks this peer's neighbours. That they agree says too little to time anything.
    CompletionStage<Status> askNearby() {
        return gossip.get()
                .standings(Reach.NEIGHBOURS)
                .thenApplyAsync(standings -> status(standings, _ -> divergence.get()), READER);
    }

    private CompletionStage<Status> look() {
        return gossip.get().standings(Reach.MESH).thenApplyAsync(this::seen, READER);
    }

    private Status seen(Map<PeerId, Optional<Standing>> standings) {
        Status status = status(standings);
        if (!status.converged()
                && System.nanoTime() - askedAt < LOOKING_NANOS
                && looking.compareAndSet(false, true)) {
            again.execute(() -> {
                looking.set(false);
                var _ = look();
            });
        }
        return status;
    }

    /// What the answers say; counts how long peers differ.
    Status status(Map<PeerId, Optional<Standing>> standings) {
        return status(
                standings,
                converged ->
                        divergence.updateAndGet(it -> it.looked(converged, System.nanoTime())));
    }

    /// @param times how long peers have differed, given whether they agree now
    private Status status(
            Map<PeerId, Optional<Standing>> standings, Function<Boolean, DivergenceTimes> times) {
        NameTable now = table.get();
        String self = now.snapshot().self().toString();
        Map<String, List<PeerRef>> groups = new TreeMap<>();
        List<PeerRef> silent = new ArrayList<>();
        standings.forEach((peer, standing) -> {
            if (standing.isPresent()) {
                groups.computeIfAbsent(standing.get().digest().toString(), _ -> new ArrayList<>())
                        .add(ref(now, peer, standing.get()));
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
        return new Status(self, converged, grouped, silent, times.apply(converged).summary());
    }

    private static PeerRef ref(NameTable table, PeerId peer, Standing standing) {
        return new PeerRef(
                peer.toString(),
                host(table, peer),
                standing.told()
                        .map(it ->
                                new Told(
                                        it.vitals().uptime(),
                                        it.vitals().residentBytes(),
                                        it.roundTrip(),
                                        it.clockAhead())),
                standing.differences().stream()
                        .map(it -> lag(table, it))
                        .sorted(Comparator.comparingLong((Lag it) -> -it.missing() - it.ahead()))
                        .limit(LAGS)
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
