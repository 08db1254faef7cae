package io.epmesh.addon.relay.rules;

/// Describes rules for people. The dashboard's `words.js` uses the same wording.
public final class RuleWords {
    private RuleWords() {}

    /// {@return what a rule does, and to whom}
    public static String of(RuleEntry rule) {
        String effect =
                switch (rule.lowToHigh().or(rule.highToLow())) {
                    case Effect.Open _ -> "traffic unchanged";
                    case Effect.Slow slow -> "traffic " + slowed(slow);
                    case Effect.Stall _ -> "traffic blocked";
                    case Effect.Reset _ -> "connections closed at once";
                };
        return "%s%s between %s"
                .formatted(
                        effect,
                        rule.lowToHigh().equals(rule.highToLow()) ? "" : " one way",
                        String.join(" and ", SortedRules.sides(rule)));
    }

    private static String slowed(Effect.Slow slow) {
        String delay = "slowed by %d ms".formatted(slow.latency().toMillis());
        return slow.bandwidth()
                .map(it -> (slow.delays() ? delay + " and " : "") + "limited to " + it)
                .orElse(delay);
    }
}
