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

/// The checkers with their bounds, which leave room for a busy machine. The measured times are in
/// the report. With `bin/chaos --limits report`, only the bound of cuts decides a verdict.
final class Checks {
    /// A vanished host is noticed within five seconds, so an alarm refers to the last five.
    private static final Duration GRACE = Duration.ofSeconds(5);

    private static final Duration CONVERGED = Duration.ofSeconds(15);
    private static final Duration STARTED = Duration.ofSeconds(60);

    /// A dead port is known everywhere when the dumps are equal.
    private static final Duration STALE = CONVERGED;

    private static final Duration LOCAL = Duration.ofSeconds(2);
    private static final Duration WARM = Duration.ofSeconds(5);
    private static final Duration PUSHED = Duration.ofSeconds(2);

    /// Real nodes wait for hanging connections, and for ticks, before they try again.
    static final Duration WHOLE = Duration.ofSeconds(60);

    /// Within this time an order is known, or over, everywhere.
    static final Duration ORDERED = Duration.ofSeconds(3);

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
