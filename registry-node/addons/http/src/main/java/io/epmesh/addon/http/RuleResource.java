package io.epmesh.addon.http;

import io.epmesh.addon.relay.api.CableJson;
import io.epmesh.addon.relay.api.Rules;
import io.epmesh.addon.relay.rules.Bandwidth;
import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.RuleId;
import io.epmesh.addon.relay.rules.RuleRequest;
import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.addon.relay.rules.Sides;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/// The HTTP endpoints that cut, slow down and restore relayed connections between nodes (cables).
/// Thread-safe.

record RuleResource(Rules rules) {
    static final String CUT = "/api/v1/cables/cut";
    static final String FIX = "/api/v1/cables/fix";
    static final String SLOW = "/api/v1/cables/slow";

    static boolean isResource(String path) {
        return path.equals(CUT) || path.equals(FIX) || path.equals(SLOW);
    }

    /// @throws IllegalArgumentException if the body is not valid for this path
    CompletionStage<Reply> post(String path, String body) {
        CompletionStage<RuleResult> result =
                switch (path) {
                    case CUT -> rules.cut(cut(body));
                    case SLOW -> rules.cut(slow(body));
                    default -> fix(body);
                };
        return result.thenApply(RuleResource::reply);
    }

    private static RuleRequest cut(String text) {
        JsonBody body = JsonBody.parse(text, Set.of("left", "right", "oneWay", "treatment", "for"));
        String treatment = body.text("treatment").orElse("stall");
        return request(
                body,
                switch (treatment) {
                    case "stall" -> Effect.stall();
                    case "reset" -> Effect.reset();
                    default ->
                            throw new IllegalArgumentException(
                                    "treatment: %s (expected: stall or reset)"
                                            .formatted(treatment));
                });
    }

    private static RuleRequest slow(String text) {
        JsonBody body =
                JsonBody.parse(
                        text,
                        Set.of("left", "right", "oneWay", "latency", "jitter", "bandwidth", "for"));
        Optional<Bandwidth> limit = body.text("bandwidth").map(Bandwidth::parse);
        return request(
                body,
                new Effect.Slow(
                        RuleRequest.delay(
                                "latency",
                                body.text("latency").orElse(limit.isPresent() ? "0ms" : "")),
                        RuleRequest.delay("jitter", body.text("jitter").orElse("0ms")),
                        limit));
    }

    private static RuleRequest request(JsonBody body, Effect effect) {
        return new RuleRequest(
                sides(body),
                effect,
                body.flag("oneWay"),
                RuleRequest.lasts(body.text("for").orElse(RuleRequest.DEFAULT_DURATION)));
    }

    private CompletionStage<RuleResult> fix(String text) {
        JsonBody body = JsonBody.parse(text, Set.of("left", "right", "all", "rule"));
        if (body.has("rule")) {
            if (body.flag("all") || body.has("left") || body.has("right")) {
                throw new IllegalArgumentException("rule with sides or all (expected: rule alone)");
            }
            return rules.end(RuleId.parse(body.text("rule").orElseThrow()));
        }
        if (body.flag("all") && (body.has("left") || body.has("right"))) {
            throw new IllegalArgumentException("left, right and all (expected: two sides, or all)");
        }
        return rules.fix(body.flag("all") ? Optional.empty() : Optional.of(sides(body)));
    }

    private static Sides sides(JsonBody body) {
        return Sides.parse(body.list("left"), body.list("right"));
    }

    private static Reply reply(RuleResult result) {
        return Reply.ofWrite(result.outcome(), out -> CableJson.done(out, result));
    }
}
