package io.epmesh.core.session;

import io.epmesh.api.report.ConfigurationProblem;
import io.epmesh.names.FullName;
import io.netty.channel.Channel;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The configuration problems that clients report, by session. The sessions' event loop writes; any
/// thread may read. The limits ensure that the whole list fits into one frame.
final class ReportedProblems {
    static final int MAX_SESSIONS = 16;
    static final int MAX_PER_SESSION = 8;
    static final int MAX_CHARACTERS = 500;

    private final Map<Channel, List<ConfigurationProblem>> bySession = new ConcurrentHashMap<>();

    /// Replaces the problems that a session has reported.
    ///
    /// @return false if too many sessions have reports. Clients repeat their reports, so they get a
    ///   slot once one is free
    /// @throws IllegalArgumentException if the problems are not valid
    boolean put(Channel session, List<ConfigurationProblem> problems) {
        if (problems.size() > MAX_PER_SESSION) {
            throw new IllegalArgumentException(
                    "problems: %d (expected: 0..%d)".formatted(problems.size(), MAX_PER_SESSION));
        }
        problems.forEach(ReportedProblems::check);
        bySession.keySet().removeIf(it -> !it.isOpen());
        if (problems.isEmpty()) {
            bySession.remove(session);
        } else if (bySession.size() < MAX_SESSIONS || bySession.containsKey(session)) {
            bySession.put(session, problems);
        } else {
            return false;
        }
        return true;
    }

    private static void check(ConfigurationProblem problem) {
        for (String text : List.of(problem.node(), problem.text(), problem.advice())) {
            int length = text.codePointCount(0, text.length());
            if (length > MAX_CHARACTERS) {
                throw new IllegalArgumentException(
                        "problem: a text of %d characters (expected: at most %d)"
                                .formatted(length, MAX_CHARACTERS));
            }
        }
        var _ = FullName.parse(problem.node());
        if (!problem.cause().matches("[a-z_]{1,32}")) {
            throw new IllegalArgumentException(
                    "problem: cause is not valid (expected: 1..32 of a-z and _)");
        }
    }

    /// The problems reported by open sessions, ordered by node.
    List<ConfigurationProblem> list() {
        return bySession.entrySet().stream()
                .filter(it -> it.getKey().isOpen())
                .flatMap(it -> it.getValue().stream())
                .sorted(Comparator.comparing(ConfigurationProblem::node))
                .toList();
    }
}
