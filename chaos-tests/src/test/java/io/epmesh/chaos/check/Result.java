package io.epmesh.chaos.check;

import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// What a checker found.
///
/// @param checker its name
/// @param tried how often the history could have shown a violation
/// @param figures counts and measurements, for people
/// @param violations one sentence each. It ends with the violating operation as JSON, or names a
///   cycle, so that the report can find its place in the timeline.
/// @param late those of the violations that a busy machine can explain: a limit of time was missed
public record Result(
        String checker,
        long tried,
        Map<String, String> figures,
        List<String> violations,
        List<String> late) {
    /// Makes immutable copies of the collections.
    public Result {
        figures = Collections.unmodifiableMap(new LinkedHashMap<>(figures));
        violations = List.copyOf(violations);
        late = List.copyOf(late);
    }

    /// Creates the result of a checker that has no time limit.
    static Result of(String checker, long tried, Map<String, String> figures, List<String> wrong) {
        return of(checker, tried, figures, wrong, List.of());
    }

    /// @param wrong the violations that no delay explains
    static Result of(
            String checker,
            long tried,
            Map<String, String> figures,
            List<String> wrong,
            List<String> late) {
        List<String> violations = Stream.concat(wrong.stream(), late.stream()).toList();
        return new Result(checker, tried, figures, violations, late);
    }

    /// INVALID if there are violations; otherwise VALID, or UNKNOWN if nothing was tried.
    public Verdict verdict() {
        if (!violations.isEmpty()) {
            return Verdict.INVALID;
        }
        return tried == 0 ? Verdict.UNKNOWN : Verdict.VALID;
    }

    /// Returns a copy in which missed time limits are listed as a figure instead of as violations.
    public Result withLimitsReported() {
        if (late.isEmpty()) {
            return this;
        }
        Map<String, String> more = new LinkedHashMap<>(figures);
        more.put("missed time limits", late.size() + ", the first: " + late.getFirst());
        Set<String> excused = new HashSet<>(late);
        List<String> wrong = violations.stream().filter(it -> !excused.contains(it)).toList();
        return of(checker, tried, more, wrong);
    }
}
