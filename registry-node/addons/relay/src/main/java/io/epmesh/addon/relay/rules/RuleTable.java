package io.epmesh.addon.relay.rules;

import io.epmesh.gossip.Dot;
import io.epmesh.names.FullName;
import io.epmesh.names.NodePattern;
import io.epmesh.names.table.NameTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The rules in force at one moment, as one peer sees them. Immutable.
public final class RuleTable {
    public static final RuleTable EMPTY = new RuleTable(List.of());

    private final List<Rule> rules;
    private final List<RuleEntry> entries;
    private final Map<NodePair, List<Part>> byPair = new HashMap<>();

    /// The patterns that more than one node may match.
    private final Set<NodePattern> globs = new HashSet<>();

    /// The patterns without wildcards, indexed by the part before the `@`.
    private final Map<String, Set<NodePattern>> byName = new HashMap<>();

    private record Part(Rule rule, RuleEntry entry) {}

    public RuleTable(List<Rule> rules) {
        this.rules = List.copyOf(rules);
        this.entries =
                rules.stream()
                        .flatMap(it -> it.parts().values().stream())
                        .sorted(
                                Comparator.comparing(RuleEntry::pair)
                                        .thenComparing(RuleEntry::when))
                        .toList();
        for (Rule rule : rules) {
            rule.isolated().forEach(this::index);
            for (RuleEntry entry : rule.parts().values()) {
                byPair.computeIfAbsent(entry.pair(), _ -> new ArrayList<>())
                        .add(new Part(rule, entry));
                index(entry.pair().low());
                index(entry.pair().high());
            }
        }
    }

    private void index(NodePattern pattern) {
        if (pattern.isName()) {
            byName.computeIfAbsent(pattern.name(), _ -> new HashSet<>()).add(pattern);
        } else {
            globs.add(pattern);
        }
    }

    public List<Rule> rules() {
        return rules;
    }

    /// {@return each pair of each rule, sorted by pair}
    public List<RuleEntry> entries() {
        return entries;
    }

    /// {@return the entries for exactly this pair}
    public List<RuleEntry> at(NodePair pair) {
        return parts(pair).stream().map(Part::entry).toList();
    }

    private List<Part> parts(NodePair pair) {
        return byPair.getOrDefault(pair, List.of());
    }

    /// What happens to the data that one node sends to another: the most severe effect of all rules
    /// that apply.
    ///
    /// @param names has the hosts of the nodes, and their other names
    public Effect effect(FullName from, FullName to, NameTable names) {
        Effect effect = Effect.open();
        if (rules.isEmpty()) {
            return effect;
        }
        Set<NodePattern> senders = patterns(from, names);
        Set<NodePattern> receivers = patterns(to, names);
        for (NodePattern sender : senders) {
            for (NodePattern receiver : receivers) {
                for (Part part : parts(NodePair.of(sender, receiver))) {
                    Set<NodePattern> side = part.rule().isolated();
                    if (Collections.disjoint(side, senders)
                            || Collections.disjoint(side, receivers)) {
                        effect = effect.or(of(part.entry(), sender, receiver));
                    }
                }
            }
        }
        return effect;
    }

    private static Effect of(RuleEntry entry, NodePattern sender, NodePattern receiver) {
        return sender.compareTo(receiver) <= 0 ? entry.lowToHigh() : entry.highToLow();
    }

    private Set<NodePattern> patterns(FullName node, NameTable names) {
        return Stream.concat(globs.stream(), byName.getOrDefault(node.name(), Set.of()).stream())
                .filter(new NodeMatcher(names, node)::matches)
                .collect(Collectors.toSet());
    }

    /// Whether another table has the same rules. The remaining times may differ.
    public boolean hasSameRules(RuleTable other) {
        return contents().equals(other.contents());
    }

    private Map<Set<Dot>, Set<NodePattern>> contents() {
        return rules.stream().collect(Collectors.toMap(it -> it.parts().keySet(), Rule::isolated));
    }
}
