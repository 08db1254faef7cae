package io.epmesh.addon.relay;

import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.table.NameTable;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Repeats a refused command while the mesh learns the full names of *fresh* nodes, which have just
/// registered and whose host parts are not verified yet. Users' tests often start a node and cut it
/// at once. Thread-safe.
final class FreshNodes {
    /// The longest time that the mesh needs to learn a new node's full name: one second until the
    /// node is probed, and another for gossip to spread the result.
    private static final Duration NAME_TIMEOUT = Duration.ofSeconds(2);

    private final Supplier<NameTable> names;
    private final LongSupplier wallMillis;
    private final Function<Duration, CompletableFuture<?>> timer;
    private final Executor executor;

    private final AtomicReference<CompletableFuture<?>> nextTable =
            new AtomicReference<>(new CompletableFuture<>());

    /// @param timer returns a future that completes after the given time
    /// @param executor continues the commands, so that they do not delay the caller of [#published]
    FreshNodes(
            Supplier<NameTable> names,
            LongSupplier wallMillis,
            Function<Duration, CompletableFuture<?>> timer,
            Executor executor) {
        this.names = names;
        this.wallMillis = wallMillis;
        this.timer = timer;
        this.executor = executor;
    }

    /// Called after each change of the name table.
    void published() {
        nextTable.getAndSet(new CompletableFuture<>()).complete(null);
    }

    /// Runs a command, and runs it again after a refusal whenever a fresh node has got its name.
    ///
    /// @param attempt gets the nodes that are still fresh; none in the last attempt
    CompletionStage<RuleResult> run(Function<Set<NodeEntry>, CompletionStage<RuleResult>> attempt) {
        Instant recently = Instant.ofEpochMilli(wallMillis.getAsLong()).minus(NAME_TIMEOUT);
        Set<NodeEntry> fresh =
                names.get()
                        .registrations()
                        .filter(it ->
                                it.hostIs() == NodeEntry.HostIs.ASSUMED
                                        && it.mayProbe()
                                        && it.since().isAfter(recently))
                        .collect(Collectors.toSet());
        return fresh.isEmpty()
                ? attempt.apply(fresh)
                : run(attempt, fresh, timer.apply(NAME_TIMEOUT));
    }

    private CompletionStage<RuleResult> run(
            Function<Set<NodeEntry>, CompletionStage<RuleResult>> attempt,
            Set<NodeEntry> fresh,
            CompletableFuture<?> timeout) {
        return attempt.apply(fresh)
                .thenCompose(result ->
                        !fresh.isEmpty() && result.outcome() instanceof WriteOutcome.Refused
                                ? fewer(fresh, timeout).thenCompose(it -> run(attempt, it, timeout))
                                : CompletableFuture.completedFuture(result));
    }

    /// Waits until some of the nodes are no longer fresh, and returns the others.
    private CompletionStage<Set<NodeEntry>> fewer(
            Set<NodeEntry> fresh, CompletableFuture<?> timeout) {
        CompletableFuture<?> changed = nextTable.get(); // before the table is read, to miss nothing
        NameTable now = names.get();
        Set<NodeEntry> still =
                fresh.stream()
                        .filter(it -> !timeout.isDone() && now.entries(it.node()).contains(it))
                        .collect(Collectors.toSet());
        return still.size() < fresh.size()
                ? CompletableFuture.completedFuture(still)
                : CompletableFuture.anyOf(changed, timeout)
                        .thenComposeAsync(_ -> fewer(fresh, timeout), executor);
    }
}
