package io.epmesh.addon.relay;

import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.base.threads.TaskThread;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;

/// Runs commands one after another, so that each sees what the previous one wrote. The thread owns
/// the mutable state; any thread may add a command.
final class CommandQueue {
    private static final CompletionStage<RuleResult> STOPPED =
            CompletableFuture.completedStage(RuleResult.refused("this peer has stopped"));

    private final TaskThread thread;

    /// Completes when the last queued command has ended. This stage never fails: a command's
    /// failure goes only to the caller that added the command.
    private CompletionStage<Boolean> idle = CompletableFuture.completedFuture(true);

    private boolean isClosed;

    CommandQueue(TaskThread thread) {
        this.thread = thread;
    }

    /// Queues a command, which starts on the queue's thread after all earlier commands have
    /// completed.
    CompletionStage<RuleResult> add(Supplier<CompletionStage<RuleResult>> command) {
        try {
            return CompletableFuture.supplyAsync(() -> isClosed ? STOPPED : append(command), thread)
                    .thenCompose(Function.identity());
        } catch (RejectedExecutionException e) {
            return STOPPED;
        }
    }

    private CompletionStage<RuleResult> append(Supplier<CompletionStage<RuleResult>> command) {
        CompletionStage<RuleResult> result = idle.thenComposeAsync(_ -> command.get(), thread);
        idle = result.handle((_, _) -> true);
        return result;
    }

    /// Refuses further commands, and stops the thread after the last queued command. Must be called
    /// on the queue's thread.
    void close() {
        isClosed = true;
        idle.thenRun(thread::shutdown);
    }
}
