package io.epmesh.node.cables;

import io.epmesh.base.network.Effect;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.UnavailableException;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.gossip.survey.Standing;
import io.epmesh.names.NameTable;
import io.epmesh.names.cuts.CutRequest;
import io.epmesh.names.cuts.CutResult;
import io.epmesh.names.cuts.CutResult.Remark;
import io.epmesh.names.cuts.CutSides;
import io.epmesh.node.lookup.TargetLocator;
import io.epmesh.relay.CableView;
import io.epmesh.relay.Policy;
import io.epmesh.relay.Treatment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Answers an order only when it is in force on the relays of other hosts too: their peers have the
/// write, and their cables are cut or open as it says. A relay that does not confirm that in time
/// is reported as silent. Thread-safe.
///
/// @param survey asks all peers what they know
public record ConfirmedCuts(
        MeshCuts cuts,
        Supplier<NameTable> names,
        Supplier<CompletionStage<Map<PeerId, Optional<Standing>>>> survey)
        implements Cuts {
    /// No question is begun after this time, since clients wait only 5 s for the whole order.
    private static final Duration PATIENCE = Duration.ofMillis(1_400);

    private static final long FIRST_PAUSE_MILLIS = 10;

    @Override
    public CompletionStage<CableList> cables() {
        return cuts.cables();
    }

    @Override
    public CompletionStage<CutResult> cut(CutRequest request) {
        return cuts.cut(request).thenCompose(this::confirmed);
    }

    @Override
    public CompletionStage<CutResult> hold(CutRequest request, CompletionStage<Void> released) {
        return cuts.hold(request, released).thenCompose(this::confirmed);
    }

    /// A fix has no remarks: it must succeed while hosts are down.
    @Override
    public CompletionStage<CutResult> fix(Optional<CutSides> sides) {
        return cuts.fix(sides).thenCompose(result -> confirmed(result).thenApply(_ -> result));
    }

    private CompletionStage<CutResult> confirmed(CutResult result) {
        List<PeerId> relays =
                TargetLocator.tunnels(names.get()).keySet().stream()
                        .filter(peer -> !result.remarks().contains(silent(peer)))
                        .toList();
        if (relays.isEmpty() || !(result.outcome() instanceof WriteOutcome.Done)) {
            return CompletableFuture.completedFuture(result);
        }
        return await(relays, System.nanoTime() + PATIENCE.toNanos(), FIRST_PAUSE_MILLIS)
                .exceptionally(failure -> {
                    if (UnavailableException.reason(failure).isEmpty()) {
                        throw new CompletionException(failure);
                    }
                    return relays; // the order is written, but this peer is too busy to ask
                })
                .thenApply(late ->
                        Stream.concat(result.remarks().stream(), late.stream().map(this::silent)))
                .thenApply(remarks -> CutResult.done(remarks.toList()));
    }

    /// {@return the relays that have not confirmed by the deadline}
    private CompletionStage<List<PeerId>> await(List<PeerId> relays, long deadline, long pause) {
        return unconfirmed(relays, deadline)
                .thenCompose(late -> {
                    if (late.isEmpty() || isPast(deadline - TimeUnit.MILLISECONDS.toNanos(pause))) {
                        return CompletableFuture.completedFuture(late);
                    }
                    return new CompletableFuture<Long>()
                            .completeOnTimeout(2 * pause, pause, TimeUnit.MILLISECONDS)
                            .thenCompose(longer -> await(relays, deadline, longer));
                });
    }

    private CompletionStage<List<PeerId>> unconfirmed(List<PeerId> relays, long deadline) {
        return survey.get()
                .thenCompose(standings -> {
                    List<PeerId> late =
                            relays.stream()
                                    .filter(it ->
                                            !hasAllWrites(
                                                    standings.getOrDefault(it, Optional.empty())))
                                    .toList();
                    return late.isEmpty() && !isPast(deadline)
                            ? cuts.cables().thenApply(list -> withOldTreatment(relays, list))
                            : CompletableFuture.completedFuture(late);
                });
    }

    private static boolean hasAllWrites(Optional<Standing> standing) {
        return standing.isPresent()
                && standing.get().differences().stream()
                        .noneMatch(it -> it.owner().isEmpty() && it.missing() > 0);
    }

    private List<PeerId> withOldTreatment(List<PeerId> relays, CableList list) {
        Policy policy = cuts.policy();
        List<String> hosts =
                list.cables().stream()
                        .filter(it -> !follows(it.cable(), policy))
                        .map(CableEntry::peer)
                        .distinct()
                        .toList();
        return relays.stream().filter(it -> hosts.contains(host(it))).toList();
    }

    private static boolean follows(CableView cable, Policy policy) {
        Treatment ordered = policy.between(cable.source(), cable.target(), Policy.Span.WHOLE);
        return follows(cable.treatment().toTarget(), ordered.toTarget())
                && follows(cable.treatment().toSource(), ordered.toSource());
    }

    /// Only one of a tunnel's two relays delays each direction, so the other shows it as open.
    private static boolean follows(Effect actual, Effect ordered) {
        return actual.equals(ordered)
                || (ordered instanceof Effect.Slow && actual instanceof Effect.Open);
    }

    private static boolean isPast(long deadline) {
        return System.nanoTime() - deadline > 0;
    }

    private Remark silent(PeerId peer) {
        return new Remark(Remark.Kind.SILENT, "%s (%s)".formatted(host(peer), peer), "");
    }

    private String host(PeerId peer) {
        return names.get().description(peer).map(it -> it.hosts().getFirst()).orElse("");
    }
}
