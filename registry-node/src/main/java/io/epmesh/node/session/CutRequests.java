package io.epmesh.node.session;

import io.epmesh.base.network.Effect;
import io.epmesh.names.cuts.CutRequest;
import io.epmesh.names.cuts.CutSides;
import java.time.Duration;

/// Checks a session's orders for cables. Each method throws an [IllegalArgumentException] if an
/// argument is not valid.
final class CutRequests {
    private CutRequests() {}

    static CutRequest of(Request.Cut cut) {
        Effect effect =
                switch (cut.treatment()) {
                    case STALL -> Effect.stall();
                    case RESET -> Effect.reset();
                };
        return new CutRequest(
                sides(cut.sides()),
                effect,
                cut.oneWay(),
                cut.lastsMillis().map(Duration::ofMillis));
    }

    static CutRequest of(Request.Slow slow) {
        return new CutRequest(
                sides(slow.sides()),
                new Effect.Slow(
                        Duration.ofMillis(slow.latencyMillis()),
                        Duration.ofMillis(slow.jitterMillis())),
                slow.oneWay(),
                slow.lastsMillis().map(Duration::ofMillis));
    }

    static CutSides sides(Request.Sides sides) {
        return CutSides.parse(sides.left(), sides.right());
    }
}
