package io.epmesh.chaos.check;

import io.epmesh.chaos.history.Operation;
import io.epmesh.chaos.history.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Checks that no acknowledged mapping is lost, and no removed mapping comes back. The writes are
/// `put` (`key`, and a unique `value`) and `remove` (`key`). They are compared with each `dump`,
/// which is taken after a heal while nobody writes and has `key value` lines, including conflicting
/// values. They are also compared with each `find` (`key`, `at`, `value`, empty if not found),
/// which can happen at any time.
///
/// - A put may be missing from a dump only if a concurrent or later write of the same key could
///   have superseded it.
/// - A put must be missing after a later write that observed it. That is a write by the same
///   writer, any write after a dump that showed the put, or any write half a second later if
///   neither returned a `warning`.
/// - The later write is exempt only if it returned a warning and a peer has restarted since the
///   last dump, perhaps without some of its data.
/// - Once a put that was acknowledged or dumped is missing, it must never come back. Only a peer
///   with a truncated journal may return it again, until the peers have converged.
public record MappingChecker() implements Checker {
    /// Writes on different hosts that are closer than this are concurrent.
    private static final long CONCURRENT_MICROS = 500_000;

    /// A dump with its mappings.
    private record Dump(Operation op, Set<String> lines) {}

    @Override
    public Result check(List<Operation> history) {
        List<Operation> writes =
                history.stream().filter(op -> isPut(op) || op.function().equals("remove")).toList();
        List<Dump> dumps =
                history.stream()
                        .filter(op -> op.function().equals("dump"))
                        .sorted(Comparator.comparingLong(Operation::start))
                        .map(op ->
                                new Dump(
                                        op,
                                        op.field("mappings").lines().collect(Collectors.toSet())))
                        .toList();
        Map<String, List<Operation>> byKey =
                writes.stream().collect(Collectors.groupingBy(op -> op.field("key")));
        Map<String, Long> goneAt = new HashMap<>();
        List<String> violations = new ArrayList<>();
        Set<Operation> excused = excused(writes, dumps, history);
        for (Operation write : writes) {
            if (isPut(write)) {
                List<Operation> ofKey = byKey.getOrDefault(write.field("key"), List.of());
                goneAt.put(line(write), checkPut(write, ofKey, excused, dumps, violations));
            }
        }
        for (Dump dump : dumps) {
            dump.lines().stream()
                    .filter(line -> !goneAt.containsKey(line))
                    .forEach(line -> violations.add("never written: " + line + where(dump)));
        }
        long finds = checkFinds(history, goneAt, violations);
        Map<String, String> figures = new LinkedHashMap<>();
        figures.put("writes acknowledged", "" + count(writes, Outcome.OK));
        figures.put(
                "writes with a warning",
                "" + writes.stream().filter(MappingChecker::isWarned).count());
        figures.put("writes refused", "" + count(writes, Outcome.FAIL));
        figures.put("writes of unknown outcome", "" + count(writes, Outcome.INFO));
        figures.put("keys", "" + byKey.size());
        figures.put("lookups of mappings", "" + finds);
        return Result.of(
                "mappings", Math.min(count(writes, Outcome.OK), dumps.size()), figures, violations);
    }

    private static Set<Operation> excused(
            List<Operation> writes, List<Dump> dumps, List<Operation> history) {
        List<Operation> downs =
                history.stream().filter(op -> op.function().equals("down")).toList();
        return writes.stream()
                .filter(MappingChecker::isWarned)
                .filter(write -> {
                    long equalAt = lastDumpBefore(write, dumps);
                    return downs.stream()
                            .anyMatch(it -> it.end() >= equalAt && it.start() <= write.end());
                })
                .collect(Collectors.toSet());
    }

    private static long lastDumpBefore(Operation write, List<Dump> dumps) {
        return dumps.stream()
                .mapToLong(dump -> dump.op().end())
                .filter(end -> end <= write.start())
                .max()
                .orElse(0);
    }

    private static boolean isWarned(Operation write) {
        return !write.field("warning").isEmpty();
    }

    private static long checkFinds(
            List<Operation> history, Map<String, Long> goneAt, List<String> violations) {
        long finds = 0;
        for (Operation find : history) {
            if (!find.function().equals("find") || find.outcome() != Outcome.OK) {
                continue;
            }
            finds++;
            if (find.field("value").isEmpty()) {
                continue;
            }
            Long gone = goneAt.get(line(find));
            if (gone == null) {
                violations.add("never written: " + find.toJson());
            } else if (gone < find.start() && !isFromTruncatedJournal(find, history)) {
                violations.add("came back: " + find.toJson());
            }
        }
        return finds;
    }

    /// Whether `find` ran between a truncation of its peer's journal and the next convergence. A
    /// restarted peer answers from its journal before it has synchronized with another peer, and
    /// the truncation may have dropped a removal.
    static boolean isFromTruncatedJournal(Operation find, List<Operation> history) {
        return history.stream()
                .filter(op -> LogChecker.isTruncationOn(find.field("at"), op))
                .filter(fault -> fault.start() <= find.start())
                .anyMatch(fault ->
                        history.stream()
                                .filter(op -> op.function().equals("converge"))
                                .filter(converge -> converge.end() >= fault.end())
                                .min(Comparator.comparingLong(Operation::end))
                                .filter(converge -> find.start() <= converge.end())
                                .isPresent());
    }

    /// Checks one put against all dumps. Returns the time from which the put is known to be gone,
    /// or `Long.MAX_VALUE` if it never disappeared.
    private static long checkPut(
            Operation put,
            List<Operation> ofKey,
            Set<Operation> excused,
            List<Dump> dumps,
            List<String> violations) {
        long seenAt = Long.MAX_VALUE;
        long goneAt = put.outcome() == Outcome.FAIL ? put.start() : Long.MAX_VALUE;
        for (Dump dump : dumps) {
            if (dump.op().end() < put.start()) {
                continue;
            }
            boolean there = dump.lines().contains(line(put));
            if (there) {
                if (goneAt != Long.MAX_VALUE) {
                    violations.add("came back, or was refused: " + line(put) + where(dump));
                } else if (isOutdated(put, seenAt, ofKey, excused, dump.op())) {
                    violations.add(
                            "removed or replaced but still present: " + line(put) + where(dump));
                }
                seenAt = Math.min(seenAt, dump.op().end());
            } else if (isDue(put, seenAt, dump.op()) && goneAt == Long.MAX_VALUE) {
                if (!maySupersede(put, ofKey, dump.op())) {
                    violations.add("acknowledged but lost: " + line(put) + where(dump));
                }
                goneAt = dump.op().end();
            }
        }
        return goneAt;
    }

    /// Whether the put must have happened before the dump.
    private static boolean isDue(Operation put, long seenAt, Operation dump) {
        return (put.outcome() == Outcome.OK || seenAt < dump.start()) && put.end() <= dump.start();
    }

    /// Whether a write that surely saw the put was acknowledged before the dump.
    private static boolean isOutdated(
            Operation put,
            long seenAt,
            List<Operation> ofKey,
            Set<Operation> excused,
            Operation dump) {
        return ofKey.stream()
                .filter(later -> !later.equals(put) && later.outcome() == Outcome.OK)
                .filter(later -> later.end() <= dump.start() && !excused.contains(later))
                .anyMatch(later ->
                        seenAt <= later.start()
                                || (put.outcome() == Outcome.OK && follows(later, put)));
    }

    private static boolean follows(Operation later, Operation put) {
        return later.process().equals(put.process())
                ? put.end() <= later.start()
                : put.end() + CONCURRENT_MICROS < later.start()
                        && !isWarned(put)
                        && !isWarned(later);
    }

    /// Whether any write may have seen the put before the dump.
    private static boolean maySupersede(Operation put, List<Operation> ofKey, Operation dump) {
        return ofKey.stream()
                .filter(other -> !other.equals(put) && other.outcome() != Outcome.FAIL)
                .filter(other -> other.start() < dump.end())
                .anyMatch(other -> other.outcome() == Outcome.INFO || other.end() > put.start());
    }

    private static boolean isPut(Operation op) {
        return op.function().equals("put");
    }

    private static String line(Operation op) {
        return op.field("key") + " " + op.field("value");
    }

    private static String where(Dump dump) {
        return " on " + dump.op().process() + " in cycle " + dump.op().field("cycle");
    }

    private static long count(List<Operation> writes, Outcome outcome) {
        return writes.stream().filter(op -> op.outcome() == outcome).count();
    }
}
