package io.epmesh.addon.relay.rules;

import io.epmesh.gossip.Dot;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.NodePattern;
import io.epmesh.names.table.NameTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Computes the replicated writes for a command that adds or removes fault rules. A *fix* removes
/// rules, and leaves a tombstone that also cancels concurrent rules for the same pair of node
/// patterns. A write supersedes only the values that it lists, so other rules for the pair remain.
/// Each plan must be written before the next is computed.
///
/// @param table the active rules of `known`
/// @param writer canonical host of the peer that writes
public record RulePlanner(KnownRules known, RuleTable table, NameTable names, String writer) {
    /// The writes for one command, and their consequences.
    ///
    /// @param changes must be written together. A new rule precedes the removal of the rules it
    ///   replaces
    /// @param removed how many rules end or lose pairs
    /// @param remaining after a fix, the rules that may still apply between its two sides; after a
    ///   new partition, the older partitions that still split one of its groups
    public record Plan(List<MappingChange> changes, int removed, List<Rule> remaining) {}

    /// Plans a new rule, which replaces any rule with the same sides and direction. A new partition
    /// replaces the cuts that earlier partitions made between the nodes that it lists.
    ///
    /// @param holder for a rule that is bound to a client session, the peer that removes the rule
    ///   when the session closes
    public Plan add(RuleRequest request, RuleId id, Optional<PeerId> holder) {
        Map<NodePair, PairValue> values = request.values(writer, id, holder);
        Links.Form form = request.links().form();
        Coverage coverage = new Coverage(names);
        List<NodePattern> listed = request.links().patterns();
        Map<Dot, RuleEntry> ended = new LinkedHashMap<>();
        for (Rule rule : table.rules()) {
            if (rule.form() == form && form == Links.Form.PARTITION) {
                ended.putAll(
                        parts(
                                rule,
                                it ->
                                        coverage.covers(listed, it.low())
                                                && coverage.covers(listed, it.high())));
            } else if (rule.form() == form && hasSameLinks(rule, values)) {
                ended.putAll(rule.parts());
            }
        }
        Set<Dot> kept = kept(ended);
        List<MappingChange> changes = new ArrayList<>();
        values.forEach((pair, value) -> {
            Set<Dot> superseded = new HashSet<>(known.dots(pair.key()));
            superseded.removeAll(kept);
            changes.add(MappingChange.replace(pair.key(), superseded, value.encode()));
        });
        changes.addAll(removals(ended, values.keySet()));
        return new Plan(
                changes,
                ids(ended).size(),
                request.links() instanceof Partition next
                        ? dividing(next, ended.keySet(), coverage)
                        : List.of());
    }

    /// Finds the older partitions that still split a group of `next`. This happens when they use
    /// hosts or wildcards, because a partition that lists individual nodes does not replace those.
    private List<Rule> dividing(Partition next, Set<Dot> ended, Coverage coverage) {
        Predicate<NodePair> divides =
                pair ->
                        !(pair.low().isName() && pair.high().isName())
                                && next.groups().stream()
                                        .anyMatch(it -> coverage.divides(pair, it));
        return table.rules().stream()
                .filter(rule -> rule.form() == Links.Form.PARTITION)
                .filter(rule -> !ended.containsAll(parts(rule, divides).keySet()))
                .toList();
    }

    /// Plans to remove the rules that `sides` covers completely. A requested pair that covers no
    /// such rule is instead removed from the larger rules that list it. A rule that isolates a
    /// group from `*` is never reduced, because a node removed from the group would join the `*`
    /// side.
    public Plan fix(Sides sides) {
        Coverage coverage = new Coverage(names);
        List<NodePair> named = sides.pairs();
        Map<Dot, RuleEntry> ended = new LinkedHashMap<>();
        table.rules().stream()
                .filter(rule -> rule.pairs().stream().allMatch(it -> coverage.covers(named, it)))
                .forEach(rule -> ended.putAll(rule.parts()));
        List<NodePair> rest =
                named.stream()
                        .filter(pair ->
                                ended.values().stream()
                                        .noneMatch(it -> coverage.covers(pair, it.pair())))
                        .toList();
        table.rules().stream()
                .filter(rule -> rule.isolated().isEmpty())
                .forEach(rule -> ended.putAll(parts(rule, it -> coverage.covers(rest, it))));
        Predicate<NodePair> overlaps = pair -> named.stream().anyMatch(pair::overlaps);
        List<Rule> remaining =
                table.rules().stream()
                        .filter(rule -> !ended.keySet().containsAll(parts(rule, overlaps).keySet()))
                        .toList();
        return new Plan(fixes(named, ended), ids(ended).size(), remaining);
    }

    /// Plans to end all rules.
    public Plan fixAll() {
        Map<Dot, RuleEntry> ended = new LinkedHashMap<>();
        table.rules().forEach(rule -> ended.putAll(rule.parts()));
        return new Plan(fixes(List.of(), ended), table.rules().size(), List.of());
    }

    /// Plans to remove one rule. No tombstone is stored, because it would also cancel concurrent
    /// rules for the same pairs.
    public Plan end(RuleId id) {
        return table.rules().stream()
                .filter(rule -> rule.id().equals(id))
                .findFirst()
                .map(rule -> new Plan(removals(rule.parts(), Set.of()), 1, List.of()))
                .orElseGet(() -> new Plan(List.of(), 0, List.of()));
    }

    /// Removes the `ended` values, and stores a tombstone for each affected pair that has no rule
    /// left. A named pair gets a tombstone even if it had no rule, because another peer may have
    /// created a rule that has not arrived here yet.
    private List<MappingChange> fixes(List<NodePair> named, Map<Dot, RuleEntry> ended) {
        Set<Dot> kept = kept(ended);
        Set<NodePair> open = new TreeSet<>(named);
        ended.values().forEach(it -> open.add(it.pair()));
        open.removeIf(pair -> !Collections.disjoint(kept, known.dots(pair.key())));
        List<MappingChange> changes = removals(ended, open);
        open.forEach(
                it -> changes.add(MappingChange.put(it.key(), PairValue.fix(writer).encode())));
        return changes;
    }

    /// Returns the changes that delete the `ended` values, preceded by a record of who deleted
    /// them.
    ///
    /// @param written pairs to skip, because another change already supersedes their values
    private List<MappingChange> removals(Map<Dot, RuleEntry> ended, Set<NodePair> written) {
        List<MappingChange> changes = new ArrayList<>();
        ended.forEach((dot, entry) -> {
            if (!written.contains(entry.pair())) {
                changes.add(MappingChange.end(entry.pair().key(), Set.of(dot)));
            }
        });
        if (!changes.isEmpty()) {
            changes.addFirst(new LastFix(writer, ids(ended)).change());
        }
        return changes;
    }

    private Set<Dot> kept(Map<Dot, RuleEntry> ended) {
        return table.rules().stream()
                .flatMap(rule -> rule.parts().keySet().stream())
                .filter(dot -> !ended.containsKey(dot))
                .collect(Collectors.toSet());
    }

    private static List<RuleId> ids(Map<Dot, RuleEntry> parts) {
        return parts.values().stream().map(RuleEntry::rule).distinct().toList();
    }

    private static Map<Dot, RuleEntry> parts(Rule rule, Predicate<NodePair> wanted) {
        Map<Dot, RuleEntry> parts = new LinkedHashMap<>(rule.parts());
        parts.values().removeIf(it -> !wanted.test(it.pair()));
        return parts;
    }

    private static boolean hasSameLinks(Rule rule, Map<NodePair, PairValue> values) {
        return rule.parts().size() == values.size()
                && rule.parts().values().stream()
                        .allMatch(old -> {
                            PairValue value = values.get(old.pair());
                            return value != null
                                    && isOpen(value.lowToHigh()) == isOpen(old.lowToHigh())
                                    && isOpen(value.highToLow()) == isOpen(old.highToLow());
                        });
    }

    private static boolean isOpen(Effect effect) {
        return effect instanceof Effect.Open;
    }
}
