package io.epmesh.chaos.workloads;

import io.epmesh.chaos.check.AlarmChecker;
import io.epmesh.chaos.check.AvailabilityChecker;
import io.epmesh.chaos.check.Checker;
import io.epmesh.chaos.check.ConvergenceChecker;
import io.epmesh.chaos.check.CreationChecker;
import io.epmesh.chaos.check.DelayChecker;
import io.epmesh.chaos.check.LogChecker;
import io.epmesh.chaos.check.LookupChecker;
import io.epmesh.chaos.check.NamesChecker;
import io.epmesh.chaos.check.SpreadChecker;
import io.epmesh.chaos.check.VersionChecker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Creates the checkers with their time limits, which leave room for a busy machine. The report has
/// the measured times. With `bin/chaos --limits report`, only the limit for cut rules can still
/// make a run invalid.
final class Checks {
    /// Peers detect a dead host within five seconds, so an alarm may be due to a fault that ended
    /// up to five seconds earlier.
    private static final Duration GRACE = Duration.ofSeconds(5);

    private static final Duration CONVERGED = Duration.ofSeconds(15);
    private static final Duration STARTED = Duration.ofSeconds(60);

    /// A peer may return a dead node's port for as long as convergence may take.
    private static final Duration STALE = CONVERGED;

    private static final Duration LOCAL = Duration.ofSeconds(2);
    private static final Duration WARM = Duration.ofSeconds(5);
    private static final Duration PUSHED = Duration.ofSeconds(2);

    /// The time limit for real nodes to reconnect after a heal. It is long because they first wait
    /// for hanging connections and ticks to time out.
    static final Duration RECONNECT_LIMIT = Duration.ofSeconds(60);

    /// The time limit for a cut, slow or fix rule to reach, or to expire at, every peer.
    static final Duration RULE_PROPAGATION_LIMIT = Duration.ofSeconds(3);

    /// A call to a node that has ended needs only a lookup and a refused connection.
    static final Duration ENDED = Duration.ofSeconds(2);

    private Checks() {}

    /// The checkers of every run, and those that a workload adds.
    static List<Checker> with(Checker... others) {
        List<Checker> all =
                new ArrayList<>(
                        List.of(
                                new AlarmChecker(GRACE),
                                new ConvergenceChecker(CONVERGED, STARTED),
                                new NamesChecker(),
                                new LogChecker(),
                                new DelayChecker(),
                                new VersionChecker()));
        all.addAll(List.of(others));
        return all;
    }

    /// Checks look-ups of nodes.
    static Checker lookups() {
        return new LookupChecker(STALE);
    }

    /// Checks look-ups at a client's own peer.
    static Checker availability() {
        return new AvailabilityChecker(LOCAL, WARM);
    }

    /// Checks what watchers see.
    static Checker spread() {
        return new SpreadChecker(PUSHED);
    }

    /// Checks registrations of raw nodes.
    static Checker creations() {
        return new CreationChecker();
    }
}
