package io.epmesh.chaos.check;

import io.epmesh.chaos.history.Operation;
import io.epmesh.chaos.history.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Derives the expected state of the cables between two nodes from the history's `order`
/// operations. An order is a rule change: a cut, a slowdown, or a fix that removes them.
///
/// A one-way rule and a two-way rule both apply. Otherwise the last order wins, provided that the
/// peer that accepted it knew all earlier orders. A fix also wins over concurrent orders. A peer is
/// certain to know an order if it accepted the order itself, if the order precedes the last heal,
/// or if it has since been connected to the accepting peer for `bound`.
///
/// Every second a peer expires the rules whose duration has passed, either since their creation
/// according to its own and the accepting peer's wall clocks, or since it learned of them. So a
/// rule expires on time if the accepting peer's clock was right then, and the expiring peer's clock
/// is right now. A rule created under a wrong clock may expire early, or late at a peer that has
/// restarted since.
final class Orders {
    private final Map<Set<String>, List<Operation>> byPair = new HashMap<>();
    private final List<Operation> heals;
    private final List<Operation> stepped;
    private final Reachability reachability;
    private final long bound;

    /// What must be true of a cable.
    enum Expected {
        /// Nothing passes in one direction, so no node is reached.
        CUT,
        /// Everything passes.
        OPEN,
        /// Everything passes, but late.
        SLOW,
        /// The history does not tell.
        UNKNOWN
    }

    Orders(List<Operation> history, Duration bound) {
        this.bound = bound.toNanos() / 1_000;
        this.reachability = new Reachability(history, Reachability.Links.CLEAN);
        this.heals =
                history.stream()
                        .filter(op -> op.function().equals("converge"))
                        .filter(op -> op.outcome() == Outcome.OK)
                        .toList();
        this.stepped = history.stream().filter(op -> op.function().equals("stepped")).toList();
        history.stream()
                .filter(op -> op.function().equals("order") && op.outcome() != Outcome.FAIL)
                .sorted(Comparator.comparingLong(Operation::start))
                .collect(Collectors.groupingBy(op -> pair(op.field("left"), op.field("right"))))
                .forEach(byPair::put);
    }

    private static Set<String> pair(String one, String other) {
        return new TreeSet<>(List.of(one, other));
    }

    /// The orders for a pair that began before a moment, in order.
    List<Operation> before(String one, String other, long at) {
        return byPair.getOrDefault(pair(one, other), List.of()).stream()
                .filter(order -> order.start() < at)
                .toList();
    }

    /// The expected state between two nodes throughout an interval in which the peers have
    /// converged.
    Expected expected(String one, String other, long from, long to) {
        List<Operation> orders = before(one, other, to);
        if (orders.isEmpty()) {
            return Expected.OPEN;
        }
        Operation last = orders.getLast();
        if (last.outcome() != Outcome.OK
                || orders.stream().anyMatch(order -> isOpenEnded(order, from))
                || (!isFix(last) && notSuperseded(one, other, to).size() > 1)) {
            return Expected.UNKNOWN;
        }
        List<Expected> effects = new ArrayList<>(List.of(effect(last, from, to, _ -> true)));
        for (Operation rule : earlierActiveRules(orders)) {
            Expected effect = effect(rule, from, to, _ -> true);
            effects.add(
                    effect == Expected.OPEN || surelyStands(rule, orders)
                            ? effect
                            : Expected.UNKNOWN);
        }
        return Stream.of(Expected.CUT, Expected.UNKNOWN, Expected.SLOW)
                .filter(effects::contains)
                .findFirst()
                .orElse(Expected.OPEN);
    }

    /// The earlier rules that may still apply: the last order does not replace them, and no other
    /// order is certain to have ended them.
    private List<Operation> earlierActiveRules(List<Operation> orders) {
        return orders.stream()
                .filter(rule -> !isFix(rule) && !replaces(orders.getLast(), rule))
                .filter(rule -> orders.stream().noneMatch(it -> surelyEnds(it, rule)))
                .toList();
    }

    private boolean surelyEnds(Operation later, Operation rule) {
        return later.start() > rule.start()
                && later.outcome() == Outcome.OK
                && replaces(later, rule)
                && knew(later, rule);
    }

    /// Whether no other order can have removed `rule`. Any later order under a wrong clock might
    /// have: a peer whose clock is ahead considers the rule expired, and removes it with its next
    /// rule change.
    private boolean surelyStands(Operation rule, List<Operation> orders) {
        int index = orders.indexOf(rule);
        return rule.outcome() == Outcome.OK
                && orders.subList(0, index).stream().allMatch(it -> knew(rule, it))
                && orders.subList(index + 1, orders.size()).stream()
                        .noneMatch(it -> replaces(it, rule) || isGivenByAWrongClock(it));
    }

    private static boolean replaces(Operation later, Operation rule) {
        return isFix(later)
                || later.field("what").equals("one-way") == rule.field("what").equals("one-way");
    }

    /// The last order for a pair before a moment, and those that it may not have superseded.
    private List<Operation> notSuperseded(String one, String other, long at) {
        List<Operation> orders = before(one, other, at);
        return orders.stream()
                .filter(order -> order.equals(orders.getLast()) || !knew(orders.getLast(), order))
                .toList();
    }

    /// Whether all connected peers with correct clocks must agree, at time `at`, on the rules
    /// between two nodes and on when they expire.
    boolean peersMustAgree(String one, String other, long at) {
        return before(one, other, Long.MAX_VALUE).stream()
                        .noneMatch(order -> order.start() <= at + bound && at < order.end() + bound)
                && Stream.concat(
                                notSuperseded(one, other, at).stream(),
                                earlierActiveRules(before(one, other, at)).stream())
                        .noneMatch(this::isGivenByAWrongClock);
    }

    /// Whether a host's peer must enforce a cut throughout the interval: it knew of the cut at
    /// `from`, and no other order can have superseded the cut.
    boolean isCutAt(String host, String one, String other, long from, long to) {
        List<Operation> orders = before(one, other, to);
        if (orders.isEmpty()) {
            return false;
        }
        Operation last = orders.getLast();
        boolean isKnown =
                last.outcome() == Outcome.OK
                        && notSuperseded(one, other, to).size() == 1
                        && knows(host, last, from);
        return isKnown && effect(last, from, to, host::equals) == Expected.CUT;
    }

    /// @param counting the hosts whose clocks matter
    private Expected effect(Operation order, long from, long to, Predicate<String> counting) {
        long lasts = Long.parseLong(order.field("lasts")) * 1_000;
        if (isFix(order)) {
            return Expected.OPEN;
        }
        if (isGivenByAWrongClock(order) || hadWrongClock(counting, from - bound, to)) {
            return Expected.UNKNOWN;
        }
        if (from > order.end() + lasts + bound) {
            return Expected.OPEN;
        }
        if (to > order.start() + lasts - bound || from < order.end() + bound) {
            return Expected.UNKNOWN;
        }
        return order.field("what").equals("slow") ? Expected.SLOW : Expected.CUT;
    }

    private boolean isGivenByAWrongClock(Operation order) {
        return hadWrongClock(order.field("at")::equals, order.start(), order.end());
    }

    /// Whether any of the hosts had a stepped wall clock at any point in the interval.
    boolean hadWrongClock(Predicate<String> hosts, long from, long to) {
        return stepped.stream()
                .filter(step -> hosts.test(step.field("host")))
                .anyMatch(step -> step.start() <= to && from <= step.end());
    }

    private static boolean isFix(Operation order) {
        return order.field("what").equals("fix");
    }

    /// Whether an order may have taken effect late, or still may: its outcome is unknown, and there
    /// was no heal since.
    private boolean isOpenEnded(Operation order, long at) {
        return order.outcome() == Outcome.INFO && !isHealedBetween(order.end(), at);
    }

    private boolean knew(Operation later, Operation earlier) {
        return knows(later.field("at"), earlier, later.start());
    }

    /// Whether the peer of a host surely knows an order at a moment.
    private boolean knows(String host, Operation order, long at) {
        if (order.outcome() == Outcome.OK && host.equals(order.field("at"))) {
            return order.end() <= at;
        }
        if (isHealedBetween(order.end(), at)) {
            return true;
        }
        OptionalLong since = reachability.connectedSince(host, order.field("at"), at);
        return order.outcome() == Outcome.OK
                && since.isPresent()
                && Math.max(order.end(), since.getAsLong()) + bound <= at;
    }

    private boolean isHealedBetween(long from, long to) {
        return heals.stream().anyMatch(heal -> from <= heal.start() && heal.end() <= to);
    }
}
