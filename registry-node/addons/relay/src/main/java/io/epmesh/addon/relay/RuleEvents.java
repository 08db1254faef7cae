package io.epmesh.addon.relay;

import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.KnownRules;
import io.epmesh.addon.relay.rules.NodePair;
import io.epmesh.addon.relay.rules.RuleEntry;
import io.epmesh.addon.relay.rules.RuleTable;
import io.epmesh.gossip.Dot;
import io.epmesh.names.events.Event.Draft;
import io.epmesh.names.events.Event.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Creates the events for the differences between two successive tables of rules.
final class RuleEvents {
    private RuleEvents() {}

    /// The events between two tables.
    ///
    /// @param knownRules has the fixes and their writers
    static List<Draft> between(RuleTable before, RuleTable after, KnownRules knownRules) {
        List<Draft> events = new ArrayList<>();
        Set<NodePair> renewed = new HashSet<>();
        for (RuleEntry entry : missing(after, before).values()) {
            renewed.add(entry.pair());
            events.add(begun(entry).with("rule", entry.rule()));
        }
        missing(before, after)
                .forEach((dot, entry) -> {
                    if (!renewed.contains(entry.pair())) {
                        Draft event = ended(entry.pair(), knownRules.fixedBy(dot, entry));
                        events.add(event.with("rule", entry.rule()));
                    }
                });
        return events;
    }

    /// The entries of one table that another lacks.
    private static Map<Dot, RuleEntry> missing(RuleTable table, RuleTable other) {
        Map<Dot, RuleEntry> missing = new LinkedHashMap<>();
        table.rules().forEach(rule -> missing.putAll(rule.parts()));
        other.rules().forEach(rule -> missing.keySet().removeAll(rule.parts().keySet()));
        return missing;
    }

    private static Draft ended(NodePair pair, Optional<String> fixedBy) {
        return fixedBy.map(host -> of(Kind.FIXED, pair).with("by", host))
                .orElseGet(() -> of(Kind.CUT_OVER, pair));
    }

    private static Draft begun(RuleEntry entry) {
        boolean cuts = cuts(entry.lowToHigh()) || cuts(entry.highToLow());
        return of(cuts ? Kind.CUT : Kind.SLOWED, entry.pair())
                .with("low-to-high", entry.lowToHigh().toString().replace(' ', '-'))
                .with("high-to-low", entry.highToLow().toString().replace(' ', '-'))
                .with(
                        "for",
                        entry.remaining()
                                .map(time -> Math.max(1, time.plusMillis(500).toSeconds()) + "s")
                                .orElse("ever"))
                .with("by", entry.writer());
    }

    private static boolean cuts(Effect effect) {
        return switch (effect) {
            case Effect.Stall _, Effect.Reset _ -> true;
            case Effect.Open _, Effect.Slow _ -> false;
        };
    }

    private static Draft of(Kind kind, NodePair pair) {
        return Draft.of(kind).with("low", pair.low()).with("high", pair.high());
    }
}
