package io.epmesh.doctor.report;

import io.epmesh.api.report.Words;
import io.epmesh.names.NaturalOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What `doctor` has found.
///
/// @param callers for a node, one sentence that says which nodes can connect to it
public record Report(List<CheckResult> results, Optional<String> callers) {
    /// The most dead peers that get their own lines.
    private static final int MAX_DEAD_PEERS = 3;

    /// A report that is not about a node.
    public static Report of(List<CheckResult> results) {
        return new Report(results, Optional.empty());
    }

    /// {@return the results, with one in place of those for the dead peers if there are many}
    public List<CheckResult> summed() {
        List<CheckResult> dead =
                results.stream().filter(it -> it.group() == CheckResult.Group.DEAD_PEER).toList();
        if (dead.size() <= MAX_DEAD_PEERS) {
            return results;
        }
        List<String> hosts =
                dead.stream()
                        .map(it -> it.step().replaceFirst("^peer ", ""))
                        .sorted(NaturalOrder.TEXTS)
                        .toList();
        List<CheckResult> summed = new ArrayList<>(results);
        summed.set(
                results.indexOf(dead.getFirst()),
                CheckResult.wrong(
                        "peers",
                        "%d do not answer: %s".formatted(dead.size(), Words.first(hosts)),
                        "start them, or open their gossip ports ('--format json' has each reason);"
                                + " if they are gone for good: 'epmesh forget --orphaned'"));
        summed.removeIf(it -> it.group() == CheckResult.Group.DEAD_PEER);
        return summed;
    }
}
