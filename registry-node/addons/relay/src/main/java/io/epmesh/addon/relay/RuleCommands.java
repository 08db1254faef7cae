package io.epmesh.addon.relay;

import io.epmesh.addon.relay.rules.KnownRules;
import io.epmesh.addon.relay.rules.Links;
import io.epmesh.addon.relay.rules.NodePair;
import io.epmesh.addon.relay.rules.Rule;
import io.epmesh.addon.relay.rules.RuleId;
import io.epmesh.addon.relay.rules.RulePlanner;
import io.epmesh.addon.relay.rules.RuleRequest;
import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.addon.relay.rules.RuleResult.RuleWarning;
import io.epmesh.addon.relay.rules.RuleTable;
import io.epmesh.addon.relay.rules.Sides;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.table.NameTable;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Validates a cut or fix command against the current state of the mesh, and computes the changes
/// to write.
///
/// @param hasRelay whether this peer has a relay
/// @param table the rules that apply
/// @param knownRules all known rules
record RuleCommands(
        NameTable names,
        MeshCables cables,
        boolean hasRelay,
        RuleTable table,
        KnownRules knownRules,
        NameCheck nameCheck) {
    private static final int MAX_RULES_IN_REFUSAL = 10;
    private static final int MAX_RULES_IN_REPORT = 100;

    /// The most rules for one pair of nodes. This is well below the number of values that one write
    /// can replace, so a single fix can remove them all.
    private static final int MAX_PER_PAIR = 1_000;

    /// The decision on a command.
    sealed interface Decision {
        /// The command is refused.
        ///
        /// @param reason one sentence with the value and the expectation
        record Refused(String reason) implements Decision {}

        /// The command is accepted.
        ///
        /// @param changes to be written together, unless they exceed the limit of one write
        /// @param warnings warnings about where the command has no effect yet
        record Write(
                List<MappingChange> changes, List<RuleWarning> warnings, RuleResult.Report report)
                implements Decision {}
    }

    Decision cut(RuleRequest request, RuleId id, Optional<PeerId> holder) {
        RulePlanner.Plan plan = planner().add(request, id, holder);
        if (!plan.remaining().isEmpty()) {
            return new Decision.Refused(partial(request.links(), plan.remaining()));
        }
        Optional<RuleId> rule = Optional.of(id).filter(_ -> !request.links().all().isEmpty());
        int perPair = puts(plan).mapToInt(it -> stored(it) + added(it)).max().orElse(0);
        if (perPair > MAX_PER_PAIR) {
            return new Decision.Refused(
                    "rules for one pair: %d (expected: at most %d)"
                            .formatted(perPair, MAX_PER_PAIR));
        }
        return relayOff()
                .or(() -> nameCheck.unknown(request.links(), cables.cables(), table))
                .or(() -> tooMany(plan))
                .<Decision>map(Decision.Refused::new)
                .orElseGet(() ->
                        new Decision.Write(
                                plan.changes(),
                                new RuleWarnings(request, names, cables).warnings(),
                                new RuleResult.Report(rule, plan.removed(), List.of())));
    }

    Decision fix(Sides sides) {
        RulePlanner.Plan plan = planner().fix(sides);
        if (plan.removed() == 0 && !plan.remaining().isEmpty()) {
            return new Decision.Refused(partial(sides, plan.remaining()));
        }
        return nameCheck
                .unknown(sides, cables.cables(), table)
                .or(() -> tooMany(plan))
                .<Decision>map(Decision.Refused::new)
                .orElseGet(() -> write(plan));
    }

    Decision fixAll() {
        return write(planner().fixAll());
    }

    Decision end(RuleId rule) {
        return write(planner().end(rule));
    }

    private static Decision write(RulePlanner.Plan fix) {
        List<RuleResult.Remaining> remaining =
                fix.remaining().stream()
                        .limit(MAX_RULES_IN_REPORT)
                        .map(it -> new RuleResult.Remaining(it.id(), it.toString()))
                        .toList();
        return new Decision.Write(
                fix.changes(),
                List.of(),
                new RuleResult.Report(Optional.empty(), fix.removed(), remaining));
    }

    /// The reason to refuse a cut if no peer has a relay and no cable exists. Cables count because
    /// a peer forwards some connections even with its relay off, and rules apply to them too.
    private Optional<String> relayOff() {
        return hasRelay
                        || !cables.cables().isEmpty()
                        || names.descriptions().values().stream().anyMatch(it -> it.relayPort() > 0)
                ? Optional.empty()
                : Optional.of(
                        "relay: off on all peers, so nodes connect directly. Restart the peers with '--relay all' (or relay = all in their configuration), and let the nodes connect again");
    }

    private Optional<String> tooMany(RulePlanner.Plan plan) {
        int added = puts(plan).mapToInt(this::added).sum();
        return added <= 0 || knownRules.size() + added <= KnownRules.LIMIT
                ? Optional.empty()
                : Optional.of(
                        "cuts: %d new, %d already in the mesh (expected: at most %d in total)"
                                .formatted(added, knownRules.size(), KnownRules.LIMIT));
    }

    private static Stream<MappingChange> puts(RulePlanner.Plan plan) {
        return plan.changes().stream()
                .filter(it -> it.key().kind() == NodePair.KIND && it.value().isPresent());
    }

    private int stored(MappingChange put) {
        return knownRules.dots(put.key()).size();
    }

    private int added(MappingChange put) {
        return 1 - put.only().map(Set::size).orElseGet(() -> stored(put));
    }

    private static String partial(Links links, List<Rule> wider) {
        String text =
                wider.stream()
                        .limit(MAX_RULES_IN_REFUSAL)
                        .map(rule -> rule.id() + " " + rule)
                        .collect(Collectors.joining("; "));
        return "'%s' is only part of these rules: %s%s (expected: the sides or the id of a rule)"
                .formatted(links, text, wider.size() > MAX_RULES_IN_REFUSAL ? "; …" : "");
    }

    private RulePlanner planner() {
        return new RulePlanner(
                knownRules, table, names, names.hostsHere().stream().findFirst().orElse(""));
    }
}
