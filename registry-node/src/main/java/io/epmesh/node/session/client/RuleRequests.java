package io.epmesh.node.session.client;

import io.epmesh.base.network.Effect;
import io.epmesh.names.NodePattern;
import io.epmesh.names.rules.Partition;
import io.epmesh.names.rules.RuleRequest;
import io.epmesh.names.rules.Sides;
import io.epmesh.node.session.protocol.Request;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Turns a client's rules and fixes into requests of the session.
final class RuleRequests {
    private RuleRequests() {}

    static Request add(RuleRequest rule) {
        Optional<Long> lasts = rule.lasts().map(Duration::toMillis);
        Effect effect = rule.effect();
        Request.Cut.Treatment treatment =
                effect instanceof Effect.Reset
                        ? Request.Cut.Treatment.RESET
                        : Request.Cut.Treatment.STALL;
        return switch (rule.links()) {
            case Partition(var groups) ->
                    new Request.Partition(
                            groups.stream().map(RuleRequests::texts).toList(),
                            rule.oneWay(),
                            treatment,
                            lasts);
            case Sides sides when effect instanceof Effect.Slow ->
                    new Request.Slow(
                            sides(sides),
                            rule.oneWay(),
                            effect.latency().toMillis(),
                            effect.jitter().toMillis(),
                            lasts);
            case Sides sides -> new Request.Cut(sides(sides), rule.oneWay(), treatment, lasts);
        };
    }

    static Request fix(Optional<Sides> sides) {
        return new Request.Fix(sides.map(RuleRequests::sides));
    }

    /// Whether the request needs a peer that announces the feature `Welcome.RULE_IDS`.
    static boolean needsRuleIds(Request request) {
        return request instanceof Request.Partition
                || request instanceof Request.FixRule
                || (request instanceof Request.Slow slow
                        && slow.sides().left().equals(slow.sides().right()));
    }

    private static Request.Sides sides(Sides sides) {
        return new Request.Sides(texts(sides.left()), texts(sides.right()));
    }

    private static List<String> texts(List<NodePattern> patterns) {
        return patterns.stream().map(NodePattern::toString).toList();
    }
}
