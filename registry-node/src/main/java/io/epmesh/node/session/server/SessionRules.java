package io.epmesh.node.session.server;

import io.epmesh.base.network.Effect;
import io.epmesh.names.rules.Links;
import io.epmesh.names.rules.Partition;
import io.epmesh.names.rules.RuleId;
import io.epmesh.names.rules.RuleRequest;
import io.epmesh.names.rules.RuleResult;
import io.epmesh.names.rules.Sides;
import io.epmesh.node.cables.Rules;
import io.epmesh.node.session.protocol.Request;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Passes on a session's rules for cables, and ends those that it holds. Owned by the session's
/// event loop. Invalid rules cause an [IllegalArgumentException].
final class SessionRules {
    /// The duration in a request that means: until the session ends.
    private static final Optional<Long> HELD = Optional.of(0L);

    /// The longest life of a rule that ends with its session. Other peers drop the rule after this
    /// time if this peer dies and never returns.
    private static final Duration LONGEST_HOLD = Duration.ofDays(1);

    private final Rules rules;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private boolean holds;

    SessionRules(Rules rules) {
        this.rules = rules;
    }

    CompletionStage<RuleResult> apply(Request.ForRules request) {
        return switch (request) {
            case Request.Cut(var sides, boolean oneWay, var treatment, var lasts) ->
                    add(sides(sides), effect(treatment), oneWay, lasts);
            case Request.Partition(var groups, boolean oneWay, var treatment, var lasts) ->
                    add(Partition.parse(groups), effect(treatment), oneWay, lasts);
            case Request.Slow(var sides, boolean oneWay, long latency, long jitter, var lasts) ->
                    add(
                            sides(sides),
                            new Effect.Slow(Duration.ofMillis(latency), Duration.ofMillis(jitter)),
                            oneWay,
                            lasts);
            case Request.Fix(var sides) -> rules.fix(sides.map(SessionRules::sides));
            case Request.FixRule(String rule) -> rules.end(RuleId.parse(rule));
        };
    }

    private static Effect effect(Request.Cut.Treatment treatment) {
        return switch (treatment) {
            case STALL -> Effect.stall();
            case RESET -> Effect.reset();
        };
    }

    void end() {
        ended.complete(null);
    }

    private CompletionStage<RuleResult> add(
            Links links, Effect effect, boolean oneWay, Optional<Long> millis) {
        if (!millis.equals(HELD)) {
            return rules.cut(
                    new RuleRequest(links, effect, oneWay, millis.map(Duration::ofMillis)));
        }
        if (holds) {
            throw new IllegalArgumentException(
                    "a second cut that ends with the session (expected: one in each session)");
        }
        RuleRequest request = new RuleRequest(links, effect, oneWay, Optional.of(LONGEST_HOLD));
        holds = true;
        return rules.hold(request, ended);
    }

    private static Sides sides(Request.Sides sides) {
        return Sides.parse(sides.left(), sides.right());
    }
}
