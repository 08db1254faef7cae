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

/// The orders for the cables between pairs of nodes, and what must hold of them when.
///
/// A one-way rule and a two-way rule add up. Otherwise the last order holds if its peer knew all
/// earlier ones. A fix also holds against orders that its peer did not know, or whose peer did not
/// know the fix. A peer surely knows an order that was given to it, that was given before the last
/// heal, or that was given to a peer with which it has since been connected for the bound.
///
/// Each second a peer ends orders whose time is over, since they were given, by the wall clocks of
/// both peers, or since it knows them. So an order ends in time if one clock was right when it was
/// given, and the other is right now. If a wrong clock gave it, it may end early, or late at a peer
/// that was started since.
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

    /// What must hold throughout a time in which all peers know everything.
    Expected expected(String one, String other, long from, long to) {
        List<Operation> orders = before(one, other, to);
        if (orders.isEmpty()) {
            return Expected.OPEN;
        }
        Operation last = orders.getLast();
        if (last.outcome() != Outcome.OK
                || orders.stream().anyMatch(order -> isOpenEnded(order, from))
                || (!isFix(last) && standing(one, other, to).size() > 1)) {
            return Expected.UNKNOWN;
        }
        List<Expected> effects = new ArrayList<>(List.of(effect(last, from, to, _ -> true)));
        for (Operation rule : underneath(orders)) {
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

    /// The rules that the last one does not replace, and that nothing else has surely ended.
    private List<Operation> underneath(List<Operation> orders) {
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

    /// A peer whose clock is ahead takes a rule for ended, and removes it with its next one.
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
    private List<Operation> standing(String one, String other, long at) {
        List<Operation> orders = before(one, other, at);
        return orders.stream()
                .filter(order -> order.equals(orders.getLast()) || !knew(orders.getLast(), order))
                .toList();
    }

    /// Whether all connected peers with right clocks know the same about a pair at a moment, and
    /// end its orders at the same time.
    boolean isAlike(String one, String other, long at) {
        return before(one, other, Long.MAX_VALUE).stream()
                        .noneMatch(order -> order.start() <= at + bound && at < order.end() + bound)
                && Stream.concat(
                                standing(one, other, at).stream(),
                                underneath(before(one, other, at)).stream())
                        .noneMatch(this::isGivenByAWrongClock);
    }

    /// Whether an ordered cut must hold at a peer throughout a time: the peer knew the order when
    /// the time began, and no other order can have been given in the meantime.
    boolean isCutAt(String host, String one, String other, long from, long to) {
        List<Operation> orders = before(one, other, to);
        if (orders.isEmpty()) {
            return false;
        }
        Operation last = orders.getLast();
        boolean isKnown =
                last.outcome() == Outcome.OK
                        && standing(one, other, to).size() == 1
                        && hears(host, last, from);
        return isKnown && effect(last, from, to, host::equals) == Expected.CUT;
    }

    /// @param counting the hosts whose clocks matter
    private Expected effect(Operation order, long from, long to, Predicate<String> counting) {
        long lasts = Long.parseLong(order.field("lasts")) * 1_000;
        if (isFix(order)) {
            return Expected.OPEN;
        }
        if (isGivenByAWrongClock(order) || isWrong(counting, from - bound, to)) {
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
        return isWrong(order.field("at")::equals, order.start(), order.end());
    }

    /// Whether any of some peers had a wrong wall clock at some moment of a time.
    boolean isWrong(Predicate<String> hosts, long from, long to) {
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
        return hears(later.field("at"), earlier, later.start());
    }

    /// Whether the peer of a host surely knows an order at a moment.
    private boolean hears(String host, Operation order, long at) {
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
