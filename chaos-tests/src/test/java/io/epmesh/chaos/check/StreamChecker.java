package io.epmesh.chaos.check;

import io.epmesh.chaos.history.Operation;
import io.epmesh.chaos.history.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Checks that no node saw a `nodedown`, or a gap in the numbered messages of another one. No fault
/// excuses either. Reads `stream`. A run without a resumption proves nothing, since its connections
/// may have bypassed the peers.
public record StreamChecker() implements Checker {
    @Override
    public Result check(List<Operation> history) {
        List<String> violations = new ArrayList<>();
        Map<String, Operation> latest = new HashMap<>();
        for (Operation op : history) {
            if (op.function().equals("stream")) {
                Operation before = latest.put(op.process(), op);
                String where = "cycle %s, %s: ".formatted(op.field("cycle"), op.process());
                if (op.outcome() != Outcome.OK) {
                    violations.add(where + op.field("problems"));
                } else if (op.field("received")
                        .equals(before == null ? "0" : before.field("received"))) {
                    violations.add(where + "no message arrived");
                }
            }
        }
        long resumptions = sum(latest.values(), "resumptions");
        Map<String, String> figures = new TreeMap<>();
        figures.put("messages", "" + sum(latest.values(), "received"));
        figures.put("resumptions, counted at both ends", "" + resumptions);
        return Result.of("streams", resumptions, figures, violations);
    }

    private static long sum(Collection<Operation> operations, String field) {
        return operations.stream().mapToLong(op -> Long.parseLong(op.field(field))).sum();
    }
}
