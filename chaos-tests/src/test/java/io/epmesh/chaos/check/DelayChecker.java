package io.epmesh.chaos.check;

import io.epmesh.chaos.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Checks that each `delay` fault took effect. In its `round-trip` operation, the `measured` time
/// must be at least 80 % of the requested time (`ordered`), which is the lower end of the jitter. A
/// run without that fault is valid.
public record DelayChecker() implements Checker {
    @Override
    public Result check(List<Operation> history) {
        Times times = new Times();
        List<String> violations = new ArrayList<>();
        for (Operation trip : Operation.select(history, "round-trip")) {
            long measured = Long.parseLong(trip.field("measured"));
            times.add(measured * 1_000);
            if (measured < Long.parseLong(trip.field("ordered")) * 8 / 10) {
                violations.add("packets were not delayed: " + trip.toJson());
            }
        }
        return Result.of(
                "delay", history.size(), Map.of("delayed round trip", "" + times), violations);
    }
}
