package io.epmesh.chaos.check;

import io.epmesh.chaos.history.Operation;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Checks that no peer logs an error, which the history records as an `error` operation. Two errors
/// are allowed: "no space" while the nemesis has filled that host's disk, and a damaged journal
/// during a truncation fault, which may remove even the journal's header.
public record LogChecker() implements Checker {
    @Override
    public Result check(List<Operation> history) {
        long hosts = history.stream().filter(op -> op.function().equals("host")).count();
        List<String> violations =
                history.stream()
                        .filter(op -> op.function().equals("error"))
                        .filter(op -> !isExplainedByFullDisk(op, history))
                        .filter(op -> !isExplainedByTruncation(op, history))
                        .map(op -> op.process() + " logged an error: " + op.toJson())
                        .toList();
        return Result.of("logs", hosts, Map.of("errors", "" + violations.size()), violations);
    }

    private static boolean isExplainedByFullDisk(Operation error, List<Operation> history) {
        return error.field("line").contains("No space left on device")
                && isDuring(
                        error,
                        history,
                        op ->
                                op.function().equals("full")
                                        && op.field("host").equals(error.process()));
    }

    private static boolean isExplainedByTruncation(Operation error, List<Operation> history) {
        return error.field("line").contains("journal: damaged")
                && isDuring(error, history, op -> isTruncationOn(error.process(), op));
    }

    /// Whether an operation is the fault that cuts off a host's journal.
    static boolean isTruncationOn(String host, Operation op) {
        return op.function().equals("fault")
                && op.field("what").startsWith("TRUNCATE [" + host + "] ");
    }

    private static boolean isDuring(
            Operation error, List<Operation> history, Predicate<Operation> excuse) {
        return history.stream()
                .filter(excuse)
                .anyMatch(op -> op.start() <= error.start() && error.start() <= op.end());
    }
}
