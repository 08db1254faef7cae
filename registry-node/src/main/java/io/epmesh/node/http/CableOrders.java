package io.epmesh.node.http;

import io.epmesh.base.network.Effect;
import io.epmesh.names.cuts.CutRequest;
import io.epmesh.names.cuts.CutResult;
import io.epmesh.names.cuts.CutSides;
import io.epmesh.names.cuts.RuleId;
import io.epmesh.node.cables.Cuts;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/// The resources that cut, slow and fix cables. Thread-safe.

record CableOrders(Cuts cuts) {
    static final String CUT = "/api/v1/cables/cut";
    static final String FIX = "/api/v1/cables/fix";
    static final String SLOW = "/api/v1/cables/slow";

    static boolean isResource(String path) {
        return path.equals(CUT) || path.equals(FIX) || path.equals(SLOW);
    }

    /// @throws IllegalArgumentException if the body is not valid for this path
    CompletionStage<Reply> post(String path, String body) {
        CompletionStage<CutResult> result =
                switch (path) {
                    case CUT -> cuts.cut(cut(body));
                    case SLOW -> cuts.cut(slow(body));
                    default -> fix(body);
                };
        return result.thenApply(CableOrders::reply);
    }

    private static CutRequest cut(String text) {
        JsonBody body = JsonBody.parse(text, Set.of("left", "right", "oneWay", "treatment", "for"));
        String treatment = body.text("treatment", "stall");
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

    private static CutRequest slow(String text) {
        JsonBody body =
                JsonBody.parse(text, Set.of("left", "right", "oneWay", "latency", "jitter", "for"));
        return request(
                body,
                new Effect.Slow(
                        CutRequest.delay(body.text("latency", "")),
                        CutRequest.delay(body.text("jitter", "0ms"))));
    }

    private static CutRequest request(JsonBody body, Effect effect) {
        return new CutRequest(
                sides(body),
                effect,
                body.flag("oneWay"),
                CutRequest.lasts(body.text("for", CutRequest.DEFAULT_DURATION)));
    }

    private CompletionStage<CutResult> fix(String text) {
        JsonBody body = JsonBody.parse(text, Set.of("left", "right", "all", "rule"));
        if (body.has("rule")) {
            if (body.flag("all") || body.has("left") || body.has("right")) {
                throw new IllegalArgumentException("rule with sides or all (expected: rule alone)");
            }
            return cuts.end(RuleId.parse(body.text("rule", "")));
        }
        if (body.flag("all") && (body.has("left") || body.has("right"))) {
            throw new IllegalArgumentException("left, right and all (expected: two sides, or all)");
        }
        return cuts.fix(body.flag("all") ? Optional.empty() : Optional.of(sides(body)));
    }

    private static CutSides sides(JsonBody body) {
        return CutSides.parse(body.list("left"), body.list("right"));
    }

    private static Reply reply(CutResult result) {
        return Reply.ofWrite(result.outcome(), out -> CableJson.done(out, result));
    }
}
