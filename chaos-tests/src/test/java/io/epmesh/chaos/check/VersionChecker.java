package io.epmesh.chaos.check;

import io.epmesh.chaos.history.Operation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Checks that peers of both versions exchanged messages during a rolling upgrade. The evidence is
/// a `newer` operation: a peer received a message type that only a newer version sends. Other
/// checkers detect any harm from such messages. If the `next` field of the run's `about` operation
/// is empty, the next version sends nothing new, and there is nothing to check.
public record VersionChecker() implements Checker {
    @Override
    public Result check(List<Operation> history) {
        long upgrades =
                history.stream()
                        .filter(op -> op.function().equals("fault"))
                        .filter(op -> op.field("kind").equals("rolling_upgrade"))
                        .count();
        boolean saysMore = history.stream().anyMatch(op -> !op.field("next").isEmpty());
        long told = history.stream().filter(op -> op.function().equals("newer")).count();
        return Result.of(
                "versions",
                upgrades == 0 || !saysMore ? history.size() : told,
                new TreeMap<>(
                        Map.of(
                                "rolling upgrades and downgrades",
                                "" + upgrades,
                                "messages from a newer version logged",
                                "" + told)),
                List.of());
    }
}
