package io.epmesh.chaos.check;

import io.epmesh.chaos.history.Operation;
import io.epmesh.chaos.history.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Checks each `first-call` after the peers have converged. It must be answered by the node at the
/// `expected` port, or by no node if that is 0 because the mapping was removed.
public record FirstCallChecker() implements Checker {
    @Override
    public Result check(List<Operation> history) {
        Times living = new Times();
        Times removed = new Times();
        List<String> violations = new ArrayList<>();
        for (Operation call : Operation.select(history, "first-call")) {
            boolean isRemoved = call.field("expected").equals("0");
            (isRemoved ? removed : living).add(call.micros());
            if (call.field("port").equals(call.field("expected"))) {
                continue;
            }
            if (isRemoved) {
                violations.add("a removed mapping was used: " + call.toJson());
            } else if (call.outcome() == Outcome.OK) {
                violations.add("answered by the wrong node: " + call.toJson());
            } else {
                violations.add("a living node was not reached: " + call.toJson());
            }
        }
        Map<String, String> figures = new LinkedHashMap<>();
        figures.put("first call to a living node", "" + living);
        figures.put("first call after a mapping's removal", "" + removed);
        return Result.of("first calls", living.count(), figures, violations);
    }
}
