package io.epmesh.chaos.check;

import io.epmesh.chaos.history.Operation;
import io.epmesh.chaos.history.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/// Checks that a running peer answers lookups from its own host and finds that host's nodes,
/// whatever happens to other peers. Reads the `lookup` operations whose client runs on the host in
/// the field `at`, and the `held` operations, which span the time that a `node` was registered.
///
/// @param bound the time limit for a local lookup; generous, because the machine is shared
/// @param warm how long a peer must have run without a pause before `bound` applies, to allow for
///   class loading and JIT compilation
public record AvailabilityChecker(Duration bound, Duration warm) implements Checker {
    @Override
    public Result check(List<Operation> history) {
        Reachability reachability = new Reachability(history, Reachability.Links.ALL);
        Map<String, List<Operation>> held = new HashMap<>();
        history.stream()
                .filter(op -> op.function().equals("held"))
                .forEach(op ->
                        held.computeIfAbsent(op.field("node"), _ -> new ArrayList<>()).add(op));
        List<String> violations = new ArrayList<>();
        List<String> late = new ArrayList<>();
        Times times = new Times();
        Times young = new Times();
        for (Operation lookup : history) {
            if (!isLocal(lookup) || !ranFor(0, reachability, lookup)) {
                continue;
            }
            boolean isWarm = ranFor(warm.toNanos() / 1_000, reachability, lookup);
            (isWarm ? times : young).add(lookup.micros());
            if (lookup.outcome() != Outcome.OK) {
                boolean gaveUp = lookup.field("error").contains("SocketTimeoutException");
                (gaveUp ? late : violations).add("not answered: " + lookup.toJson());
            } else if (lookup.field("port").equals("0") && isHeld(held, lookup)) {
                violations.add("registered here but not found: " + lookup.toJson());
            } else if (isWarm && lookup.micros() > bound.toNanos() / 1_000) {
                late.add("answered late: " + lookup.toJson());
            }
        }
        Map<String, String> figures = new LinkedHashMap<>();
        figures.put("local lookup latency", times.toString());
        figures.put("local lookup latency just after a peer's start", young.toString());
        return Result.of("availability", times.count(), figures, violations, late);
    }

    private static boolean isLocal(Operation op) {
        return op.function().equals("lookup") && op.process().startsWith(op.field("at") + "/");
    }

    private static boolean ranFor(long micros, Reachability reachability, Operation lookup) {
        OptionalLong since = reachability.runningSince(lookup.field("at"), lookup.end());
        return since.isPresent() && since.getAsLong() + micros <= lookup.start();
    }

    private static boolean isHeld(Map<String, List<Operation>> held, Operation lookup) {
        return lookup.field("node").endsWith("@" + lookup.field("at"))
                && held.getOrDefault(lookup.field("node"), List.of()).stream()
                        .anyMatch(op -> op.start() < lookup.start() && lookup.end() < op.end());
    }
}
