package io.epmesh.addon.relay;

import io.epmesh.addon.relay.api.CableEntry;
import io.epmesh.addon.relay.api.CableList;
import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.api.Policy;
import io.epmesh.addon.relay.api.Rules;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.RuleId;
import io.epmesh.addon.relay.rules.RuleRequest;
import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.addon.relay.rules.RuleResult.RuleWarning;
import io.epmesh.addon.relay.rules.Sides;
import io.epmesh.base.network.RoundTrip;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.UnavailableException;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.gossip.status.PeerReport;
import io.epmesh.names.table.NameTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Wraps [Rules], and delays the result of a command until the relays of other hosts have applied
/// it: their peers have received the write, and their cables are cut or open accordingly. A relay
/// that does not confirm in time is reported as silent. Thread-safe.
///
/// @param listing asks all relays for their cables at once
/// @param statusQuery asks all peers for their replication status
/// @param slowestLink the longest round trip to another peer
/// @param policy how cables must be treated now
/// @param sleep completes after the given number of milliseconds
public record ConfirmedRules(
        Rules rules,
        Supplier<CompletionStage<CableList>> listing,
        Supplier<Policy> policy,
        Supplier<NameTable> names,
        Supplier<CompletionStage<Map<PeerId, Optional<PeerReport>>>> statusQuery,
        Supplier<RoundTrip> slowestLink,
        LongSupplier nanoTime,
        Function<Long, CompletionStage<?>> sleep,
        Deadlines deadlines)
        implements Rules {
    /// Polling for confirmations stops after this time, since clients wait only 5 s for the whole
    /// command.
    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofMillis(1_400);

    /// On a slow link, a second poll must be possible. The first takes up to two round trips for
    /// the status, and three for the cables.
    private static final int ROUND_TRIPS = 5;

    private static final long FIRST_PAUSE_MILLIS = 10;

    /// Uses the system clock and real delays.
    public ConfirmedRules(
            MeshRules rules,
            Supplier<NameTable> names,
            Supplier<CompletionStage<Map<PeerId, Optional<PeerReport>>>> statusQuery,
            Supplier<RoundTrip> slowestLink,
            Deadlines deadlines) {
        this(
                rules,
                rules::list,
                rules::policy,
                names,
                statusQuery,
                slowestLink,
                System::nanoTime,
                millis ->
                        new CompletableFuture<>()
                                .completeOnTimeout(true, millis, TimeUnit.MILLISECONDS),
                deadlines);
    }

    @Override
    public CompletionStage<CableList> cables() {
        return rules.cables();
    }

    @Override
    public CompletionStage<RuleResult> cut(RuleRequest request) {
        return rules.cut(request).thenCompose(this::confirmed);
    }

    @Override
    public CompletionStage<RuleResult> hold(RuleRequest request, CompletionStage<Void> released) {
        return rules.hold(request, released).thenCompose(this::confirmed);
    }

    /// Waits for confirmation, but adds no warnings about silent relays, because a fix must succeed
    /// while hosts are down.
    @Override
    public CompletionStage<RuleResult> fix(Optional<Sides> sides) {
        return rules.fix(sides).thenCompose(result -> confirmed(result).thenApply(_ -> result));
    }

    @Override
    public CompletionStage<RuleResult> end(RuleId rule) {
        return rules.end(rule).thenCompose(result -> confirmed(result).thenApply(_ -> result));
    }

    private CompletionStage<RuleResult> confirmed(RuleResult result) {
        List<PeerId> relays =
                TargetLocator.trunks(names.get()).keySet().stream()
                        .filter(peer -> !result.warnings().contains(silent(peer)))
                        .toList();
        if (relays.isEmpty() || !(result.outcome() instanceof WriteOutcome.Done)) {
            return CompletableFuture.completedFuture(result);
        }
        boolean hasSilent =
                result.warnings().stream().anyMatch(it -> it.kind() == RuleWarning.Kind.SILENT);
        Duration timeout =
                slowestLink.get().extend(deadlines.of(CONFIRMATION_TIMEOUT), ROUND_TRIPS);
        return await(
                        relays,
                        hasSilent,
                        nanoTime.getAsLong() + timeout.toNanos(),
                        FIRST_PAUSE_MILLIS)
                .exceptionally(failure -> {
                    if (UnavailableException.reason(failure).isEmpty()) {
                        throw new CompletionException(failure);
                    }
                    return silent(relays); // written, but this peer is too busy to poll
                })
                .thenApply(
                        late -> Stream.concat(result.warnings().stream(), late.stream()).distinct())
                .thenApply(all -> new RuleResult(result.outcome(), all.toList(), result.report()));
    }

    /// {@return a warning for each relay that has not confirmed by the deadline}
    ///
    /// @param hasSilent whether the result already reports a silent relay. Listing the cables would
    ///   wait for that relay again, so after the deadline it is enough that the other relays have
    ///   received the write
    private CompletionStage<List<RuleWarning>> await(
            List<PeerId> relays, boolean hasSilent, long deadline, long pause) {
        return unconfirmed(relays, hasSilent, deadline)
                .thenCompose(late -> {
                    if (late.isEmpty() || isPast(deadline - TimeUnit.MILLISECONDS.toNanos(pause))) {
                        return CompletableFuture.completedFuture(late);
                    }
                    return sleep.apply(pause)
                            .thenCompose(_ -> await(relays, hasSilent, deadline, 2 * pause));
                });
    }

    private CompletionStage<List<RuleWarning>> unconfirmed(
            List<PeerId> relays, boolean hasSilent, long deadline) {
        return statusQuery
                .get()
                .thenCompose(reports -> {
                    List<PeerId> late =
                            relays.stream()
                                    .filter(it ->
                                            !hasAllWrites(
                                                    reports.getOrDefault(it, Optional.empty())))
                                    .toList();
                    if (!late.isEmpty()) {
                        return CompletableFuture.completedFuture(silent(late));
                    }
                    return hasSilent && isPast(deadline)
                            ? CompletableFuture.completedFuture(List.<RuleWarning>of())
                            : listing.get().thenApply(list -> notFollowing(relays, list));
                });
    }

    private static boolean hasAllWrites(Optional<PeerReport> report) {
        return report.isPresent()
                && report.get().differences().stream()
                        .noneMatch(it -> it.owner().isEmpty() && it.missing() > 0);
    }

    private List<RuleWarning> notFollowing(List<PeerId> relays, CableList list) {
        Policy wanted = policy.get();
        List<String> hosts =
                list.cables().stream()
                        .filter(it -> !follows(it.cable(), wanted))
                        .map(CableEntry::peer)
                        .distinct()
                        .toList();
        NameTable now = names.get();
        List<RuleWarning> warnings = new ArrayList<>();
        for (PeerId relay : relays) {
            if (list.silent().contains(RelayCables.label(now, relay))
                    || hosts.contains(RelayCables.host(now, relay))) {
                warnings.add(silent(relay));
            }
        }
        return warnings;
    }

    private static boolean follows(CableView cable, Policy policy) {
        Treatment wanted = policy.between(cable.source(), cable.target(), Policy.Span.WHOLE);
        return follows(cable.treatment().toTarget(), wanted.toTarget())
                && follows(cable.treatment().toSource(), wanted.toSource());
    }

    /// Whether a relay applies the wanted effect to one direction. An open direction also satisfies
    /// a wanted delay, because only one of a trunk's two relays delays each direction.
    private static boolean follows(Effect actual, Effect wanted) {
        return actual.equals(wanted)
                || (wanted instanceof Effect.Slow && actual instanceof Effect.Open);
    }

    private boolean isPast(long deadline) {
        return nanoTime.getAsLong() - deadline > 0;
    }

    private List<RuleWarning> silent(List<PeerId> peers) {
        return peers.stream().map(this::silent).toList();
    }

    private RuleWarning silent(PeerId peer) {
        return RuleWarnings.silent(names.get(), peer);
    }
}
