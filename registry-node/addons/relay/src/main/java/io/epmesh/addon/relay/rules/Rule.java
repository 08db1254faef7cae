package io.epmesh.addon.relay.rules;

import io.epmesh.gossip.Dot;
import io.epmesh.names.NodePattern;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// An active rule that cuts or slows connections, assembled from the stored values with its id.
///
/// @param parts one entry per pair of node patterns, keyed by the id of the write that stored it;
///   never empty
/// @param isolated for a rule between a group and `*` (all other nodes), the group's patterns,
///   whose nodes can still reach each other; otherwise empty
public record Rule(
        RuleId id, Links.Form form, Map<Dot, RuleEntry> parts, Set<NodePattern> isolated) {
    public List<NodePair> pairs() {
        return parts.values().stream().map(RuleEntry::pair).toList();
    }

    /// {@return the rule's first pair and its effect, for display}
    @Override
    public String toString() {
        RuleEntry first = SortedRules.of(parts.values()).getFirst();
        int more = parts.size() - 1;
        return "%s%s: %s"
                .formatted(
                        String.join(" | ", SortedRules.sides(first)),
                        more == 0
                                ? ""
                                : " and %d more %s".formatted(more, more == 1 ? "pair" : "pairs"),
                        first.lowToHigh().or(first.highToLow()));
    }
}
