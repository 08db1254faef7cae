package io.epmesh.chaos.report;

import io.epmesh.chaos.history.Operation;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A violation with its place in the history.
///
/// @param checker the name of the checker that found it
/// @param text as described at [Result#violations]
/// @param operation the operation that the text quotes, or the heal of the cycle that it names
record Violation(String checker, String text, @Nullable Operation operation) {
    private static final int MAX_SHOWN = 5;
    private static final String OPERATION_START = "{\"start\":";
    private static final Pattern CYCLE = Pattern.compile("\\bcycle (\\d+)");

    /// The first few violations of a run, by time. Later ones often only follow from these.
    static List<Violation> earliest(Report report) {
        List<Operation> heals = Operation.select(report.history(), "converge");
        return report.results().stream()
                .flatMap(result ->
                        result.violations().stream()
                                .map(text ->
                                        new Violation(result.checker(), text, find(text, heals))))
                .sorted(Comparator.comparingLong(Violation::start))
                .limit(MAX_SHOWN)
                .toList();
    }

    private static @Nullable Operation find(String text, List<Operation> heals) {
        int json = text.lastIndexOf(OPERATION_START);
        if (json >= 0) {
            return Operation.parse(text.substring(json));
        }
        Matcher cycle = CYCLE.matcher(text);
        return cycle.find()
                ? heals.stream()
                        .filter(heal -> heal.field("cycle").equals(cycle.group(1)))
                        .findFirst()
                        .orElse(null)
                : null;
    }

    /// When the operation began. A violation without one comes last.
    long start() {
        return operation == null ? Long.MAX_VALUE : operation.start();
    }

    /// The file with the timeline around this violation. The main timeline may end before it.
    String page() {
        return "timeline-%d-%08x.html".formatted(start(), text.hashCode());
    }
}
