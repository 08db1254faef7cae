package io.epmesh.names.rules;

import io.epmesh.gossip.Dot;
import io.epmesh.names.NodePattern;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A rule in force: the stored values that share an id.
///
/// @param parts at least one, by the write that stored each
/// @param isolated the side that is opposite `*`, whose nodes still reach each other; or empty
public record Rule(
        RuleId id, Links.Form form, Map<Dot, RuleEntry> parts, Set<NodePattern> isolated) {
    public List<NodePair> pairs() {
        return parts.values().stream().map(RuleEntry::pair).toList();
    }

    /// {@return its first pair and its effect, for people}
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
