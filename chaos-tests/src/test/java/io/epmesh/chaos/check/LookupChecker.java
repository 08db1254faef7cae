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

/// Checks that no look-up answers a foreign port, or a dead one that the peer could know to be
/// dead. Compares `lookup` (`node`, `at`: the host whose peer answered, `port`, 0 if there is none)
/// with the lives of that node (`live`: `node`, `host`, `port`).
///
/// A port is foreign if it was never that node's, and dead if that life has ended. A peer could
/// know this if, for longer than the bound, the node had been dead and the peer had been connected
/// with the node's own. The peer is merely late if the peers have not been equal in that time.
///
/// @param bound how long a dead port may still be answered after the peer could know it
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
