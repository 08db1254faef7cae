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

/// Checks that no lookup returns a wrong or stale port. Compares each `lookup` operation (`node`;
/// `at`, the host whose peer answered; `port`, 0 if not found) with the lifetimes of that node
/// (`live` operations).
///
/// A port is "foreign" if it never belonged to the node, and "dead" if the node has stopped. A dead
/// port is a violation if, for longer than `bound`, the node was dead and the answering peer was
/// connected to the node's peer. If the peers did not converge in that time, the answer counts only
/// as a missed time limit.
///
/// @param bound how long a peer may still return a dead port after it could have learned of the
///   death
public record LookupChecker(Duration bound) implements Checker {
    @Override
    public Result check(List<Operation> history) {
        Reachability reachability = new Reachability(history, Reachability.Links.CLEAN);
        Map<String, List<Operation>> lives = new HashMap<>();
        history.stream()
                .filter(op -> op.function().equals("live"))
                .forEach(life ->
                        lives.computeIfAbsent(life.field("node"), _ -> new ArrayList<>())
                                .add(life));
        List<String> violations = new ArrayList<>();
        List<String> late = new ArrayList<>();
        Heals heals = Heals.of(history);
        Times stale = new Times();
        Times unknowable = new Times();
        long named = 0;
        for (Operation lookup : history) {
            if (!lookup.function().equals("lookup")
                    || lookup.outcome() != Outcome.OK
                    || lookup.field("port").equals("0")) {
                continue;
            }
            named++;
            List<Operation> ofPort =
                    lives.getOrDefault(lookup.field("node"), List.of()).stream()
                            .filter(life -> life.field("port").equals(lookup.field("port")))
                            .filter(life -> life.start() <= lookup.end())
                            .toList();
            if (ofPort.isEmpty()) {
                violations.add("foreign port: " + lookup.toJson());
                continue;
            }
            long died = ofPort.stream().mapToLong(Operation::end).max().orElseThrow();
            if (died >= lookup.start()) {
                continue;
            }
            OptionalLong connected =
                    reachability.connectedSince(
                            lookup.field("at"), ofPort.getFirst().field("host"), lookup.start());
            if (connected.isEmpty()) {
                unknowable.add(lookup.start() - died);
                continue;
            }
            long known = lookup.start() - Math.max(died, connected.getAsLong());
            stale.add(known);
            if (known > bound.toNanos() / 1_000) {
                boolean wasEqual = heals.anyWithin(lookup.start() - known, lookup.start());
                (wasEqual ? violations : late)
                        .add(
                                "port known to be dead for %s: %s"
                                        .formatted(Times.millis(known), lookup.toJson()));
            }
        }
        Map<String, String> figures = new LinkedHashMap<>();
        figures.put("lookups that found a port", "" + named);
        figures.put("age of stale answers", stale.toString());
        figures.put("age of stale answers during a fault", unknowable.toString());
        return Result.of("look-ups", named, figures, violations, late);
    }
}
