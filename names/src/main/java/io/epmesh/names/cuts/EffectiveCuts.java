package io.epmesh.names.cuts;

import io.epmesh.base.network.Effect;
import io.epmesh.names.FullName;
import io.epmesh.names.NodePattern;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// The orders that apply at one moment, as one peer sees them. Immutable.
///
/// ```
/// byPair   the orders by their two patterns. The patterns of a node are its name and each
///          of `globs` that matches it
/// ```
public final class EffectiveCuts {
    public static final EffectiveCuts EMPTY = new EffectiveCuts(List.of());

    private final List<CutEntry> entries;
    private final Map<NodePair, CutEntry> byPair = new HashMap<>();

    /// The distinct patterns that more than one node may match.
    private final List<NodePattern> globs;

    /// The id of the request, for each pattern that is cut from all other nodes. Patterns with the
    /// same id are one group, whose nodes still reach each other.
    private final Map<NodePattern, Long> groups;

    /// @param entries at most one for each pair
    public EffectiveCuts(List<CutEntry> entries) {
        this(entries, Map.of());
    }

    EffectiveCuts(List<CutEntry> entries, Map<NodePattern, Long> groups) {
        this.groups = Map.copyOf(groups);
        this.entries = entries.stream().sorted((a, b) -> a.pair().compareTo(b.pair())).toList();
        this.entries.forEach(entry -> byPair.put(entry.pair(), entry));
        this.globs =
                entries.stream()
                        .map(CutEntry::pair)
                        .flatMap(pair -> List.of(pair.low(), pair.high()).stream())
                        .filter(pattern -> !pattern.isName())
                        .distinct()
                        .toList();
    }

    /// {@return the orders, sorted by pair}
    public List<CutEntry> entries() {
        return entries;
    }

    /// {@return the order for exactly this pair}
    public Optional<CutEntry> at(NodePair pair) {
        return Optional.ofNullable(byPair.get(pair));
    }

    /// What happens to the data that one node sends to another: the most severe effect of all
    /// orders that apply.
    public Effect effect(FullName from, FullName to) {
        return effect(from, to, _ -> List.of());
    }

    /// Like [#effect(FullName, FullName)], but an order for a whole host also applies to its nodes
    /// with other host parts.
    ///
    /// @param hostNames finds all names and addresses of a node's host
    public Effect effect(FullName from, FullName to, Function<FullName, List<String>> hostNames) {
        Effect effect = Effect.open();
        if (entries.isEmpty()) {
            return effect;
        }
        List<NodePattern> receivers = patterns(to, hostNames.apply(to));
        List<NodePattern> senders = patterns(from, hostNames.apply(from));
        for (NodePattern sender : senders) {
            for (NodePattern receiver : receivers) {
                CutEntry entry = byPair.get(NodePair.of(sender, receiver));
                if (entry != null
                        && !(receiver.isAny() && isInGroup(sender, receivers))
                        && !(sender.isAny() && isInGroup(receiver, senders))) {
                    effect = effect.or(of(entry, sender, receiver));
                }
            }
        }
        return effect;
    }

    /// Whether a node, given by its patterns, is on the same side as an isolated pattern.
    private boolean isInGroup(NodePattern isolated, List<NodePattern> node) {
        Long group = groups.get(isolated);
        return node.contains(isolated)
                || (group != null && node.stream().anyMatch(it -> group.equals(groups.get(it))));
    }

    private static Effect of(CutEntry entry, NodePattern sender, NodePattern receiver) {
        return sender.compareTo(receiver) <= 0 ? entry.lowToHigh() : entry.highToLow();
    }

    private List<NodePattern> patterns(FullName node, List<String> hostNames) {
        List<NodePattern> patterns = new ArrayList<>();
        patterns.add(NodePattern.of(node));
        globs.stream().filter(glob -> glob.matches(node, hostNames)).forEach(patterns::add);
        return patterns;
    }

    /// Whether another table treats all cables the same way. The remaining times may differ.
    public boolean hasSameEffects(EffectiveCuts other) {
        return rules().equals(other.rules()) && groups.equals(other.groups);
    }

    private List<List<Object>> rules() {
        return entries.stream()
                .map(entry -> List.<Object>of(entry.pair(), entry.lowToHigh(), entry.highToLow()))
                .toList();
    }
}
