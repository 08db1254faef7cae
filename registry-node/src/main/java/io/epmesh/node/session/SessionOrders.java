package io.epmesh.node.session;

import io.epmesh.base.network.Effect;
import io.epmesh.names.cuts.CutRequest;
import io.epmesh.names.cuts.CutResult;
import io.epmesh.names.cuts.CutSides;
import io.epmesh.names.cuts.Links;
import io.epmesh.names.cuts.Partition;
import io.epmesh.names.cuts.RuleId;
import io.epmesh.node.cables.Cuts;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Passes on a session's orders for cables, and ends those that it holds. Owned by the session's
/// event loop. Invalid orders cause an [IllegalArgumentException].
final class SessionOrders {
    /// The duration in a request that means: until the session ends.
    private static final Optional<Long> HELD = Optional.of(0L);

    /// Ends a held order on the other peers if this one never comes back.
    private static final Duration LONGEST_HOLD = Duration.ofDays(1);

    private final Cuts cuts;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private boolean holds;

    SessionOrders(Cuts cuts) {
        this.cuts = cuts;
    }

    CompletionStage<CutResult> apply(Request.ForRules request) {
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
            case Request.Fix(var sides) -> cuts.fix(sides.map(SessionOrders::sides));
            case Request.FixRule(String rule) -> cuts.end(RuleId.parse(rule));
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

    private CompletionStage<CutResult> add(
            Links links, Effect effect, boolean oneWay, Optional<Long> millis) {
        if (!millis.equals(HELD)) {
            return cuts.cut(new CutRequest(links, effect, oneWay, millis.map(Duration::ofMillis)));
        }
        if (holds) {
            throw new IllegalArgumentException(
                    "a second cut that ends with the session (expected: one in each session)");
        }
        CutRequest request = new CutRequest(links, effect, oneWay, Optional.of(LONGEST_HOLD));
        holds = true;
        return cuts.hold(request, ended);
    }

    private static CutSides sides(Request.Sides sides) {
        return CutSides.parse(sides.left(), sides.right());
    }
}
