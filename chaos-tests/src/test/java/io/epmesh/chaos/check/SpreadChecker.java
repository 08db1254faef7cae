package io.epmesh.chaos.check;

import io.epmesh.chaos.check.Spread.Element;
import io.epmesh.chaos.check.Spread.Gap;
import io.epmesh.chaos.history.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/// Checks that acknowledged writes reach every watcher and stay visible, like Jepsen's `set-full`.
/// The elements are the registrations and mappings without a concurrent competitor.
///
/// An element is *lost* if a watcher does not see it within `bound` after the peers have converged.
/// It is *stable* if every connected watcher still saw it when it ended, and *stale* if it vanished
/// for a watcher before its end. A fault may delay an element beyond its end or make it stale, so
/// only a lost element is a violation.
///
/// A mapping that is kept as the loser of a conflict is not lost if the watcher sees the winner. If
/// a watcher lagged behind on all updates, and either saw the element later or caught up only after
/// its end, that counts as a missed time limit instead of a loss.
///
/// @param bound how long a watcher may lag behind its peer
public record SpreadChecker(Duration bound) implements Checker {
    private static final long CALM = 5_000_000;

    private static final class Counts {
        private int stable;
        private int lost;
        private int never;
        private int stale;
        private final Times relapses = new Times();
        private final Map<String, Times> times = new LinkedHashMap<>();

        void time(String what, boolean calm, long micros) {
            times.computeIfAbsent(
                            what + (calm ? " (no faults)" : " (during faults)"), _ -> new Times())
                    .add(micros);
        }
    }

    @Override
    public Result check(List<Operation> history) {
        Spread spread = new Spread(history);
        MappingConflicts conflicts = new MappingConflicts(history);
        List<Operation> disturbances = disturbances(history);
        List<Operation> heals = Heals.of(history).all();
        List<String> late = new ArrayList<>();
        Counts counts = new Counts();
        List<String> violations = new ArrayList<>();
        for (Element element : spread.elements()) {
            count(spread, element, disturbances, counts);
            List<String> missing = missing(spread, conflicts, element, heals, late);
            counts.lost += missing.isEmpty() ? 0 : 1;
            violations.addAll(missing);
        }
        Map<String, String> figures = new LinkedHashMap<>();
        figures.put("acknowledged", "" + spread.elements().size());
        figures.put("stable", "" + counts.stable);
        figures.put("lost", "" + counts.lost);
        figures.put("ended before anybody saw them", "" + counts.never);
        figures.put("stale", counts.stale + ", for " + counts.relapses);
        counts.times.forEach((what, times) -> figures.put(what, times.toString()));
        return Result.of("spread", counts.stable, figures, violations, late);
    }

    /// Faults, and everything else that delays a change.
    static List<Operation> disturbances(List<Operation> history) {
        return history.stream()
                .filter(op ->
                        op.function().equals("fault")
                                || op.function().equals("converge")
                                || op.function().equals("down"))
                .toList();
    }

    /// Whether there was no disturbance during the interval or in the five seconds before it.
    static boolean isCalm(List<Operation> disturbances, long from, long to) {
        return disturbances.stream().noneMatch(op -> op.start() <= to && from <= op.end() + CALM);
    }

    private static void count(
            Spread spread, Element element, List<Operation> disturbances, Counts counts) {
        long seenByAll = element.acknowledged();
        long goneForAll = element.until();
        boolean isWhole = true;
        boolean ends = element.kind().equals("registration");
        int saw = 0;
        int relapsed = 0;
        boolean isStable = true;
        for (String watcher : spread.watchers()) {
            OptionalLong first = spread.firstSeen(element, watcher);
            saw += first.isPresent() ? 1 : 0;
            seenByAll = Math.max(seenByAll, first.orElse(seenByAll));
            isWhole &= first.isPresent();
            OptionalLong gone = spread.firstGone(element, watcher);
            goneForAll = Math.max(goneForAll, gone.orElse(goneForAll));
            ends &= gone.isPresent();
            isStable &=
                    spread.isSeen(element, watcher, element.until() - 1)
                            || spread.isBlind(watcher, element.until() - 1, element.until());
            for (Gap relapse : spread.relapses(element, watcher)) {
                relapsed++;
                counts.relapses.add(relapse.to() - relapse.from());
            }
        }
        counts.never += saw == 0 ? 1 : 0;
        counts.stale += relapsed > 0 ? 1 : 0;
        counts.stable += isStable && saw > 0 ? 1 : 0;
        if (isWhole && saw > 0) {
            counts.time(
                    element.kind() + " visible everywhere after",
                    isCalm(disturbances, element.acknowledged(), seenByAll),
                    seenByAll - element.acknowledged());
        }
        if (ends && saw > 0) {
            counts.time(
                    "ended node gone everywhere after",
                    isCalm(disturbances, element.until(), goneForAll),
                    goneForAll - element.until());
        }
    }

    /// The heals after which a watcher should have seen an element but did not, one sentence each.
    ///
    /// @param late gets the sentences about late watchers instead
    private List<String> missing(
            Spread spread,
            MappingConflicts conflicts,
            Element element,
            List<Operation> heals,
            List<String> late) {
        long micros = bound.toNanos() / 1_000;
        List<String> missing = new ArrayList<>();
        for (Operation heal : heals) {
            long at = heal.end() + micros;
            if (element.acknowledged() > heal.end() || at >= element.until()) {
                continue;
            }
            for (String watcher : spread.watchers()) {
                if (spread.isSeen(element, watcher, at)
                        || spread.isBlind(watcher, heal.start(), at)) {
                    continue;
                }
                Set<String> winners =
                        conflicts.winnersOver(element.name(), element.value(), heal.field("cycle"));
                List<Element> right =
                        Stream.concat(Stream.of(element), winners.stream().map(element::withValue))
                                .toList();
                if (right.stream().noneMatch(it -> spread.isSeen(it, watcher, at))) {
                    (isLate(spread, right, watcher, heal.end(), at) ? late : missing)
                            .add(
                                    "%s %s%s is not seen by %s after the heal of cycle %s"
                                            .formatted(
                                                    element.kind(),
                                                    element.name(),
                                                    " " + element.value(),
                                                    watcher,
                                                    heal.field("cycle")));
                }
            }
        }
        return missing;
    }

    /// Whether lag alone explains why a watcher did not see an element at time `at`. A peer pushes
    /// changes in order, so the watcher has caught up once it sees a change made after the heal.
    ///
    /// @param right the element, followed by the conflict winners that may be seen instead
    private static boolean isLate(
            Spread spread, List<Element> right, String watcher, long healed, long at) {
        OptionalLong caughtUp =
                spread.elements().stream()
                        .filter(it -> it.acknowledged() > healed)
                        .flatMapToLong(it -> spread.firstSeen(it, watcher).stream())
                        .min();
        long end = right.getFirst().until();
        return caughtUp.orElse(Long.MAX_VALUE) > at
                && (caughtUp.orElse(0) >= end
                        || right.stream().anyMatch(it -> spread.isSeen(it, watcher, end - 1)));
    }
}
