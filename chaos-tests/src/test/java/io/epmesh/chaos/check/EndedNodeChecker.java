package io.epmesh.chaos.check;

import io.epmesh.chaos.history.Operation;
import io.epmesh.chaos.history.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Checks that each `ended-call`, a call on a healthy network to a node that has ended, fails
/// promptly. Its field `micros` is the duration that the calling node measured.
///
/// @param limit the longest time that such a call may take
public record EndedNodeChecker(Duration limit) implements Checker {
    @Override
    public Result check(List<Operation> history) {
        Times times = new Times();
        List<String> violations = new ArrayList<>();
        List<String> late = new ArrayList<>();
        for (Operation call : Operation.select(history, "ended-call")) {
            long micros = Long.parseLong(call.field("micros"));
            times.add(micros);
            if (call.outcome() == Outcome.OK) {
                violations.add("answered although the node has ended: " + call.toJson());
            } else if (micros > limit.toNanos() / 1_000) {
                late.add(
                        "a call to an ended node took %s: %s"
                                .formatted(Times.format(micros), call.toJson()));
            }
        }
        return Result.of(
                "ended nodes",
                times.count(),
                Map.of("call failed after", "" + times),
                violations,
                late);
    }
}
