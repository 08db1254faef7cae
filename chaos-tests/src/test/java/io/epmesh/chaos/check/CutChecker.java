package io.epmesh.chaos.check;

import io.epmesh.chaos.check.Orders.Expected;
import io.epmesh.chaos.history.Operation;
import io.epmesh.chaos.history.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Checks that a cut blocks connections, and that they work again after a fix or the cut's expiry.
/// Reads rule changes (`order`) and connection attempts (`reach`, with the fields `from`, `node`,
/// `at`, and `cycle` if the mesh was healthy and had converged).
///
/// On a healthy mesh, both blocked and open connections are checked. During faults only cuts are:
/// if the peer of the connecting host must have known of a cut, no attempt may succeed.
///
/// @param bound how long a rule may take to reach, or to expire at, all connected peers
public record CutChecker(Duration bound) implements Checker {
    /// The fewest bytes that pass, one after the other, until a caller has read the challenge.
    private static final long HANDSHAKE_BYTES = 37;

    @Override
    public Result check(List<Operation> history) {
        Orders orders = new Orders(history, bound);
        List<String> violations = new ArrayList<>();
        long heldInFaults = 0;
        Map<Expected, Integer> atRest = new EnumMap<>(Expected.class);
        for (Operation op : history) {
            if (!op.function().equals("reach")) {
                continue;
            }
            String from = op.field("from");
            String to = op.field("node");
            if (op.field("cycle").isEmpty()) {
                boolean isCut = orders.isCutAt(op.field("at"), from, to, op.start(), op.end());
                heldInFaults += isCut ? 1 : 0;
                if (isCut && op.outcome() == Outcome.OK) {
                    violations.add("cut but reached: " + op.toJson());
                }
                continue;
            }
            Expected expected = orders.expected(from, to, op.start(), op.end());
            atRest.merge(expected, 1, Integer::sum);
            String wrong = wrong(expected, op, orders);
            if (!wrong.isEmpty()) {
                violations.add(wrong + ": " + op.toJson());
            }
        }
        Map<String, String> figures = new LinkedHashMap<>();
        figures.put("rule changes", "" + count(history, Outcome.OK));
        figures.put("rule changes of unknown outcome", "" + count(history, Outcome.INFO));
        figures.put("rule changes refused", "" + count(history, Outcome.FAIL));
        figures.put(
                "rules with a bandwidth limit",
                ""
                        + Operation.select(history, "order").stream()
                                .filter(it -> it.outcome() == Outcome.OK && sendingMicros(it) > 0)
                                .count());
        figures.put("calls blocked by a cut during faults", "" + heldInFaults);
        for (Expected expected : Expected.values()) {
            figures.put(
                    "calls on a healthy mesh, expected " + expected.name().toLowerCase(Locale.ROOT),
                    "" + atRest.getOrDefault(expected, 0));
        }
        long tried =
                Math.min(
                        atRest.getOrDefault(Expected.OPEN, 0),
                        heldInFaults + atRest.getOrDefault(Expected.CUT, 0));
        return Result.of("cuts", tried, figures, violations);
    }

    private static String wrong(Expected expected, Operation reach, Orders orders) {
        boolean isReached = reach.outcome() == Outcome.OK;
        return switch (expected) {
            case CUT -> isReached ? "cut but reached" : "";
            case OPEN -> isReached ? "" : "not cut, or no longer cut, but not reached";
            case SLOW -> {
                Operation slow =
                        orders
                                .before(reach.field("from"), reach.field("node"), reach.end())
                                .stream()
                                .filter(it -> it.field("what").equals("slow"))
                                .toList()
                                .getLast();
                long min = 2_000 * Long.parseLong(slow.field("latency")) + sendingMicros(slow);
                yield !isReached
                        ? "slow, but not reached"
                        : reach.micros() < min ? "slow, but reached at once" : "";
            }
            case UNKNOWN -> "";
        };
    }

    /// How long the bandwidth limit of a rule needs for a handshake, if the rule has one.
    private static long sendingMicros(Operation slow) {
        String bandwidth = slow.field("bandwidth");
        return bandwidth.isEmpty() || bandwidth.equals("0")
                ? 0
                : HANDSHAKE_BYTES * 1_000_000 / Long.parseLong(bandwidth);
    }

    private static long count(List<Operation> history, Outcome outcome) {
        return history.stream()
                .filter(op -> op.function().equals("order") && op.outcome() == outcome)
                .count();
    }
}
