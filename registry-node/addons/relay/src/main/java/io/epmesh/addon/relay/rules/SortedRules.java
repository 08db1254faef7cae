package io.epmesh.addon.relay.rules;

import io.epmesh.names.NaturalOrder;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/// Sorts rule entries in [NaturalOrder], for display.
public final class SortedRules {
    private SortedRules() {}

    /// {@return a copy sorted by the side that comes first, then by the other}
    public static List<RuleEntry> of(Collection<RuleEntry> rules) {
        Comparator<RuleEntry> order =
                Comparator.comparing((RuleEntry it) -> sides(it).getFirst(), NaturalOrder.TEXTS)
                        .thenComparing(it -> sides(it).getLast(), NaturalOrder.TEXTS);
        return rules.stream().sorted(order).toList();
    }

    /// {@return the two sides of a cut, sorted}
    public static List<String> sides(RuleEntry cut) {
        return NaturalOrder.sorted(
                List.of(cut.pair().low().toString(), cut.pair().high().toString()), it -> it);
    }
}
