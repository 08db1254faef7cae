package io.epmesh.addon.dns.hosts;

import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Runs blocking checks in the background, and caches their results. Owned by one thread.
///
/// The owner works in rounds. In each it requests the results that it needs, most urgent first, and
/// all other checks are dropped. A result stays in use while its check is repeated.
final class BackgroundChecks {
    /// The maximum number of concurrent checks. It is high enough that checking a hundred hosts
    /// takes only a few resolver timeouts when a name server is down.
    static final int MAX_RUNNING = 64;

    /// A query to the system or the network. Equal checks share one result.
    interface Check {
        /// May block for a long time.
        Result run();
    }

    /// The outcome of a check.
    ///
    /// @param hasFailed whether the check got no answer. All failed checks are repeated as soon as
    ///   one of them gets an answer
    /// @param isSilent whether the check failed because nothing answered, and not by a refusal
    /// @param addresses the addresses that a name lookup found
    record Result(boolean isYes, boolean hasFailed, boolean isSilent, List<InetAddress> addresses) {
        static final Result YES = new Result(true, false, false, List.of());
        static final Result NO = new Result(false, false, false, List.of());
        static final Result FAILED = new Result(false, true, false, List.of());
        static final Result SILENT = new Result(false, true, true, List.of());

        static Result of(boolean answer) {
            return answer ? YES : NO;
        }

        /// The result of a name lookup. The addresses are sorted, so that round-robin DNS does not
        /// look like a change.
        static Result of(List<InetAddress> found) {
            Comparator<InetAddress> order = Comparator.comparing(InetAddress::getHostAddress);
            return new Result(
                    !found.isEmpty(), false, false, found.stream().sorted(order).toList());
        }
    }

    private static final class State {
        Optional<Result> result = Optional.empty();
        boolean isRunning;
        boolean isOutdated;
        boolean isWanted;
    }

    private final Executor workers;
    private final Executor owner;
    private final Runnable changed;

    /// All current checks, the least recently started first.
    private final SequencedMap<Check, State> checks = new LinkedHashMap<>();

    /// Checks without a result. They start before any check is repeated.
    private final Deque<Check> unstarted = new ArrayDeque<>();

    private final Deque<Check> outdated = new ArrayDeque<>();
    private int running;

    /// @param owner runs tasks on the owner's thread, and reports those that throw
    /// @param changed called there when a result is new or has changed
    BackgroundChecks(Executor workers, Executor owner, Runnable changed) {
        this.workers = workers;
        this.owner = owner;
        this.changed = changed;
    }

    void beginRound() {
        unstarted.clear();
        checks.values().forEach(state -> state.isWanted = false);
    }

    /// Returns the cached result of a check, and keeps the check for this round. If there is no
    /// result yet, queues the check and returns empty.
    Optional<Result> result(Check check) {
        State state = checks.computeIfAbsent(check, _ -> new State());
        if (!state.isWanted && state.result.isEmpty()) {
            unstarted.add(check);
        }
        state.isWanted = true;
        return state.result;
    }

    void endRound() {
        checks.values().removeIf(state -> !state.isWanted);
    }

    /// Queues the check with the oldest result for a repeat, and also the oldest failed one.
    void repeatOldest() {
        idle(_ -> true).limit(1).forEach(this::repeat);
        idle(Result::hasFailed).limit(1).forEach(this::repeat);
    }

    void repeatAll() {
        checks.entrySet().forEach(this::repeat);
    }

    /// Queues a check for a repeat if it is one of this round.
    void repeat(Check check) {
        Optional.ofNullable(checks.get(check)).ifPresent(state -> repeat(Map.entry(check, state)));
    }

    /// The idle checks with a matching result, oldest first.
    private Stream<Map.Entry<Check, State>> idle(Predicate<Result> which) {
        return checks.entrySet().stream()
                .filter(it -> !it.getValue().isRunning)
                .filter(it -> it.getValue().result.filter(which).isPresent());
    }

    private void repeat(Map.Entry<Check, State> check) {
        if (!check.getValue().isOutdated) {
            check.getValue().isOutdated = true;
            outdated.add(check.getKey());
        }
    }

    /// Starts up to `max` checks that are due. Returns whether others are left.
    boolean start(int max) {
        int limit = Math.min(running + max, MAX_RUNNING);
        while (running < limit && isAnyDue()) {
            Check check = unstarted.isEmpty() ? outdated.remove() : unstarted.remove();
            State state = checks.get(check);
            if (state != null && !state.isRunning && (state.result.isEmpty() || state.isOutdated)) {
                start(check, state);
            }
        }
        return isAnyDue();
    }

    private boolean isAnyDue() {
        return !unstarted.isEmpty() || !outdated.isEmpty();
    }

    private void start(Check check, State state) {
        running++;
        state.isRunning = true;
        state.isOutdated = false;
        checks.putLast(check, state);
        CompletableFuture<Result> result = CompletableFuture.supplyAsync(check::run, workers);
        var _ =
                result.whenComplete(
                        (_, _) -> owner.execute(() -> end(check, state, result.join())));
    }

    private void end(Check check, State state, Result result) {
        Optional<Result> before = state.result;
        running--;
        state.isRunning = false;
        state.result = Optional.of(result);
        if (state.isOutdated) { // a repeat was requested while the check ran
            outdated.add(check);
        }
        if (before.filter(Result::hasFailed).isPresent()
                && !result.hasFailed()
                && outdated.isEmpty()) {
            idle(Result::hasFailed).forEach(this::repeat); // an outage has ended
        }
        if (state.isOutdated || !state.result.equals(before)) {
            changed.run();
        }
    }
}
