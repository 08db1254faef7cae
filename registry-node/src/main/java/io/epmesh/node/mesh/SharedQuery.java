package io.epmesh.node.mesh;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/// Answers concurrent callers with one query to the other peers, and pauses between queries, so an
/// impatient client costs the mesh no more than a patient one. A caller that comes during a query
/// waits for the next, so no answer is older than its question. Thread-safe.
///
/// @param <T> type of the answer
public final class SharedQuery<T> {
    /// Too short to notice, and long enough for at most ten queries a second.
    static final long REST_MILLIS = 100;

    private final Supplier<CompletionStage<T>> question;
    private final Executor afterRest;
    private final AtomicBoolean busy = new AtomicBoolean();

    /// The answer of the next query; empty: nobody waits for one.
    private final AtomicReference<Optional<CompletableFuture<T>>> next =
            new AtomicReference<>(Optional.empty());

    /// @param question asks the other peers
    public SharedQuery(Supplier<CompletionStage<T>> question) {
        this(question, CompletableFuture.delayedExecutor(REST_MILLIS, TimeUnit.MILLISECONDS));
    }

    /// @param afterRest runs a task after the pause
    SharedQuery(Supplier<CompletionStage<T>> question, Executor afterRest) {
        this.question = question;
        this.afterRest = afterRest;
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
        if (round.isEmpty()) { // another thread's query took it, and has ended
            ready();
            return;
        }
        asked().whenComplete((answer, bug) -> {
            if (bug == null) {
                round.get().complete(answer);
            } else {
                round.get().completeExceptionally(bug);
            }
            afterRest.execute(this::ready);
        });
    }

    private void ready() {
        busy.set(false);
        begin();
    }

    private CompletionStage<T> asked() {
        try {
            return question.get();
        } catch (RuntimeException bug) {
            return CompletableFuture.failedStage(bug);
        }
    }
}
