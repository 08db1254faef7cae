package io.epmesh.cli.terminal;

import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.RuleEntry;
import io.epmesh.addon.relay.rules.SortedRules;
import io.epmesh.base.system.ShellLine;
import io.epmesh.names.FullName;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// Wording that several commands share. The dashboard's `words.js` uses the same wording.
public final class Words {
    /// The shell command that makes nodes load the Erlang client. Put it at the end of a message,
    /// so that it is easy to copy.
    public static final String CLIENT_LINE = "eval \"$(epmesh env --client)\"";

    /// The advice for a node that can be reached only with the Erlang client.
    public static final String USE_CLIENT = "start the calling nodes after: " + CLIENT_LINE;

    /// The most hosts that a summary names.
    public static final int MAX_LISTED = 5;

    /// Explanations for the jargon in listings. The terms themselves cannot be replaced, because
    /// scripts parse them.
    private static final Map<String, String> TERMS =
            Map.of(
                    "orphaned", "the peer of that host is not answering; its nodes may still run",
                    "quarantined", "that peer is ignored, because it announces too many names",
                    "adopted", "the node kept running while its peer restarted",
                    "host assumed",
                            "the node has not told its full name, so the part after the @ may differ",
                    "stall", "traffic is blocked, and neither node is notified",
                    "peer-orphaned", "that peer stopped answering",
                    "peer-merged", "that peer kept running, and can be reached again");

    private Words() {}

    /// The command that maps a node, for a sentence of advice. The reader fills in the address.
    public static String addNode(FullName node) {
        return ShellLine.advice("epmesh add-node", node, "HOST:PORT");
    }

    /// The command that removes a node's mapping, for a sentence of advice.
    public static String removeNode(FullName node) {
        return ShellLine.advice("epmesh remove-node", node);
    }

    /// Prints an explanation for each known term in `words`. The output goes to standard error,
    /// which scripts do not parse.
    public static void explain(Stream<String> words, Terminal terminal) {
        words.filter(TERMS::containsKey)
                .distinct()
                .forEach(it -> terminal.err().printf("(%s: %s)%n", it, TERMS.get(it)));
    }

    /// {@return what a rule does, and to whom}
    public static String rule(RuleEntry rule) {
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

    /// {@return a number with its noun, which takes an s in the plural}
    public static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /// {@return the first [#MAX_LISTED] names, and the number of the others}
    public static String first(List<String> names) {
        String listed = String.join(" ", names.subList(0, Math.min(MAX_LISTED, names.size())));
        int more = names.size() - MAX_LISTED;
        return more > 0 ? "%s and %d more".formatted(listed, more) : listed;
    }

    /// {@return a time in its largest useful unit}
    public static String time(Duration time) {
        if (time.toSeconds() < 60) {
            return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1e3);
        }
        if (time.toHours() < 2) {
            return time.toMinutes() + " min";
        }
        return time.toDays() < 2 ? time.toHours() + " h" : time.toDays() + " d";
    }
}
