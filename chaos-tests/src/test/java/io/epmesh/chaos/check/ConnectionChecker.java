package io.epmesh.chaos.check;

import io.epmesh.chaos.history.Operation;
import io.epmesh.chaos.history.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Checks that a fault that hits only peers ends no direct connection. A `connection` between the
/// hosts `at` and `host` is `ok` if it lasted from one heal to the next. Both of its nodes ran all
/// that time, so only lost packets between them, or a frozen host, can excuse its end.
public record ConnectionChecker() implements Checker {
    @Override
    public Result check(List<Operation> history) {
        List<Operation> faults =
                Operation.select(history, "cut", "lossy", "fault", "down", "paused");
        List<String> violations = new ArrayList<>();
        int checked = 0;
        int withoutPeer = 0;
        for (Operation connection : Operation.select(history, "connection")) {
            List<String> ends = List.of(connection.field("at"), connection.field("host"));
            List<Operation> during =
                    faults.stream()
                            .filter(op ->
                                    op.start() <= connection.end()
                                            && connection.start() <= op.end())
                            .toList();
            if (during.stream().anyMatch(fault -> separates(fault, ends))) {
                continue;
            }
            checked++;
            if (during.stream().anyMatch(fault -> ends.contains(fault.field("host")))) {
                withoutPeer++;
            }
            if (connection.outcome() != Outcome.OK) {
                violations.add("a direct connection ended: " + connection.toJson());
            }
        }
        Map<String, String> figures = new LinkedHashMap<>();
        figures.put("connections checked", "" + checked);
        figures.put("connections whose peer was down or paused", "" + withoutPeer);
        return Result.of("connections", checked, figures, violations);
    }

    private static boolean separates(Operation fault, List<String> ends) {
        return switch (fault.function()) {
            case "cut" ->
                    Stream.of(fault.field("links").split(" ", -1))
                            .anyMatch(link -> ends.containsAll(List.of(link.split(">", -1))));
            case "lossy" -> ends.contains(fault.field("host"));
            case "fault" ->
                    fault.field("kind").equals("freeze")
                            && Stream.of(fault.field("what").split("\\W+", -1))
                                    .anyMatch(ends::contains);
            default -> false;
        };
    }
}
