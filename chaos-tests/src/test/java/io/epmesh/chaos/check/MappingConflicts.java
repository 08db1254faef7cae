package io.epmesh.chaos.check;

import io.epmesh.chaos.history.Operation;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Which mapping may win a conflict. The writers' wall clocks decide, so a wrong clock can let the
/// earlier put win. Reads `put`, `dump` and `stepped` (`host`, `seconds`).
final class MappingConflicts {
    private final List<Operation> history;

    MappingConflicts(List<Operation> history) {
        this.history = history;
    }

    /// The conflicting values that may legitimately win over `value` after the heal of a cycle.
    /// Empty unless that cycle's dump still contains `value`.
    Set<String> winnersOver(String key, String value, String cycle) {
        Set<String> dumped =
                all("dump", "cycle", cycle)
                        .flatMap(dump -> dump.field("mappings").lines())
                        .collect(Collectors.toSet());
        List<Operation> kept =
                all("put", "key", key)
                        .filter(put -> dumped.contains(key + " " + put.field("value")))
                        .toList();
        return kept.stream()
                .filter(put -> put.field("value").equals(value))
                .flatMap(put -> kept.stream().filter(other -> mayWin(other, put)))
                .map(winner -> winner.field("value"))
                .collect(Collectors.toSet());
    }

    /// Whether `winner` may have the later timestamp. A recorded clock step begins before the real
    /// step and ends after it, so an offset of zero is always possible too.
    private boolean mayWin(Operation winner, Operation loser) {
        long latest = winner.end() + offsets(winner).reduce(0, Math::max);
        long earliest = loser.start() + offsets(loser).reduce(0, Math::min);
        return !winner.equals(loser) && latest >= earliest;
    }

    /// The microseconds by which the writer's clock was stepped during a put.
    private LongStream offsets(Operation put) {
        String host = put.process().substring(0, put.process().indexOf('/'));
        return all("stepped", "host", host)
                .filter(step -> step.start() <= put.end() && put.start() <= step.end())
                .mapToLong(step -> Long.parseLong(step.field("seconds")))
                .map(TimeUnit.SECONDS::toMicros);
    }

    private Stream<Operation> all(String function, String field, String value) {
        return history.stream()
                .filter(op -> op.function().equals(function) && op.field(field).equals(value));
    }
}
