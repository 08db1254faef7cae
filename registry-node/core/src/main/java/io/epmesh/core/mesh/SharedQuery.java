package io.epmesh.core.mesh;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/// Answers concurrent callers with one query to the other peers, and limits the rate of queries:
/// [#BURST] in a row, then one each [#INTERVAL_NANOS], however many callers there are. A caller
/// that arrives during a query waits for the next query, so no answer predates its request. No
/// query runs without a caller. Thread-safe.
///
/// @param <T> type of the answer
public final class SharedQuery<T> {
    /// How many queries may run without a pause. This is enough that a person or a short script
    /// never waits.
    private static final int BURST = 5;

    /// The time between queries after a burst. Together with the 1.5 s that a status query may
    /// take, it must stay below the clients' timeout of 5 s.
    private static final long INTERVAL_NANOS = 2_000_000_000L;

    private final Supplier<CompletionStage<T>> query;
    private final LongSupplier clock;
    private final ObjLongConsumer<Runnable> scheduler;
    private final AtomicBoolean busy = new AtomicBoolean();

    /// The answer of the next query; empty: nobody waits for one.
    private final AtomicReference<Optional<CompletableFuture<T>>> next =
            new AtomicReference<>(Optional.empty());

    /// When a whole burst is allowed again. Only the thread that has set `busy` writes it.
    private volatile long refilledAt;

    /// @param query asks the other peers
    public SharedQuery(Supplier<CompletionStage<T>> query) {
        this(
                query,
                System::nanoTime,
                (task, nanos) ->
                        CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS)
                                .execute(task));
    }

    /// @param clock monotonic, in nanoseconds
    /// @param scheduler runs a task after that many nanoseconds
    SharedQuery(
            Supplier<CompletionStage<T>> query,
            LongSupplier clock,
            ObjLongConsumer<Runnable> scheduler) {
        this.query = query;
        this.clock = clock;
        this.scheduler = scheduler;
        this.refilledAt = clock.getAsLong();
    }

    public CompletionStage<T> ask() {
        CompletableFuture<T> answer =
                next.updateAndGet(it -> it.or(() -> Optional.of(new CompletableFuture<>())))
                        .orElseThrow();
        begin();
        return answer.minimalCompletionStage();
    }

    /// Invariant: any code that sets `next` or clears `busy` calls this afterwards.
    private void begin() {
        if (next.get().isEmpty() || !busy.compareAndSet(false, true)) {
            return;
        }
        Optional<CompletableFuture<T>> round = next.getAndSet(Optional.empty());
        if (round.isEmpty()) { // another thread has served the waiting callers
            release();
            return;
        }
        long now = clock.getAsLong();
        refilledAt = now + Math.max(0, refilledAt - now) + INTERVAL_NANOS;
        runQuery()
                .whenComplete((answer, failure) -> {
                    if (failure == null) {
                        round.get().complete(answer);
                    } else {
                        round.get().completeExceptionally(failure);
                    }
                    long pause = refilledAt - (BURST - 1) * INTERVAL_NANOS - clock.getAsLong();
                    scheduler.accept(this::release, Math.max(0, pause));
                });
    }

    private void release() {
        busy.set(false);
        begin();
    }

    private CompletionStage<T> runQuery() {
        try {
            return query.get();
        } catch (RuntimeException bug) {
            return CompletableFuture.failedStage(bug);
        }
    }
}
