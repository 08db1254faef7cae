package io.epmesh.chaos.check;

import io.epmesh.chaos.history.Operation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Checks that in a rolling upgrade peers of both versions spoke with each other. Reads `newer`,
/// from peers that got messages which only a newer version sends. The other checkers judge whether
/// these did any harm. If the next version sends nothing new (`about`, `next`), there is nothing to
/// check.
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
