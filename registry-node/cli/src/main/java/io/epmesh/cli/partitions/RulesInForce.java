package io.epmesh.cli.partitions;

import io.epmesh.addon.relay.api.RelayClient;
import io.epmesh.addon.relay.rules.RuleEntry;
import io.epmesh.addon.relay.rules.RuleWords;
import io.epmesh.addon.relay.rules.SortedRules;
import io.epmesh.api.report.Words;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import java.util.ArrayList;
import java.util.List;

/// Describes the cuts for `epmesh status`.
public final class RulesInForce {
    private static final int MAX_RULES = 5;

    private RulesInForce() {}

    /// {@return a line about all rules, and one for each of the first few}
    public static List<String> summary(MeshClient client) throws MeshClientException {
        List<RuleEntry> rules = SortedRules.of(new RelayClient(client).cables().rules());
        List<String> lines = new ArrayList<>();
        lines.add(
                rules.isEmpty()
                        ? "none"
                        : rules.size()
                                + " in force; 'epmesh cables' lists them,"
                                + " 'epmesh fix --all' ends them");
        for (RuleEntry rule : rules.subList(0, Math.min(rules.size(), MAX_RULES))) {
            String end = rule.remaining().map(it -> Words.time(it) + " left").orElse("until fixed");
            lines.add(RuleWords.of(rule) + ", " + end);
        }
        return lines;
    }
}
