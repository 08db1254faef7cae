package io.epmesh.chaos.check;

import io.epmesh.chaos.history.Operation;
import io.epmesh.chaos.history.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Checks that no `call` is answered by the wrong node, even during a fault. The `port` of the
/// answer identifies the node.
///
/// A registered node must be `live` during the call. A mapped node must belong to a `put` that was
/// not refused, and that the caller could still take for current. A caller must know that a put is
/// outdated once it has made its first calls after a `dump` without that put. As in
/// [MappingChecker], a peer with a truncated journal may have forgotten this until the next heal.
public record RightNodeChecker() implements Checker {
    @Override
    public Result check(List<Operation> history) {
        NodeLifetimes lives = new NodeLifetimes(history);
        Map<String, List<Operation>> puts = groupBy("key", Operation.select(history, "put"));
        Map<String, List<Operation>> firstCalls =
                groupBy("at", Operation.select(history, "first-call"));
        List<Operation> dumps = Operation.select(history, "dump");
        List<String> violations = new ArrayList<>();
        Times answered = new Times();
        List<Operation> calls = Operation.select(history, "call");
        for (Operation call : calls) {
            if (call.outcome() != Outcome.OK) {
                continue;
            }
            answered.add(call.micros());
            if (lives.isAlive(call.field("node"), call.field("port"), call.start(), call.end())) {
                continue;
            }
            Optional<Operation> put = putOf(call, puts.getOrDefault(call.field("node"), List.of()));
            long informedAt =
                    firstCalls.getOrDefault(call.field("at"), List.of()).stream()
                            .mapToLong(Operation::start)
                            .filter(start -> start <= call.start())
                            .max()
                            .orElse(0);
            if (put.isEmpty()) {
                violations.add("answered by a node that is not listed: " + call.toJson());
            } else if (isOutdated(put.get(), dumps, informedAt)
                    && !MappingChecker.isFromTruncatedJournal(call, history)) {
                violations.add("answered by the node of an outdated mapping: " + call.toJson());
            }
        }
        Map<String, String> figures = new LinkedHashMap<>();
        figures.put("call answered after", "" + answered);
        figures.put(
                "calls not answered, faults and removed mappings included",
                "" + (calls.size() - answered.count()));
        return Result.of("right node", answered.count(), figures, violations);
    }

    private static Map<String, List<Operation>> groupBy(String field, List<Operation> operations) {
        return operations.stream().collect(Collectors.groupingBy(op -> op.field(field)));
    }

    private static Optional<Operation> putOf(Operation call, List<Operation> puts) {
        return puts.stream()
                .filter(put -> put.outcome() != Outcome.FAIL && put.start() <= call.end())
                .filter(put -> put.field("value").endsWith(":" + call.field("port")))
                .findAny();
    }

    private static boolean isOutdated(Operation put, List<Operation> dumps, long at) {
        String line = put.field("key") + " " + put.field("value");
        return dumps.stream()
                .filter(dump -> put.end() <= dump.start() && dump.end() <= at)
                .max(Comparator.comparingLong(Operation::end))
                .filter(dump -> dump.field("mappings").lines().noneMatch(line::equals))
                .isPresent();
    }
}
