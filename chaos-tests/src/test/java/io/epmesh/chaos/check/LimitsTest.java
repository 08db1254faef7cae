package io.epmesh.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.history.Outcome;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Lost or wrong data must make a run invalid even when missed time limits are only reported.
@Tag("pure")
class LimitsTest {
    private static final Duration LIMIT = Duration.ofSeconds(2);

    /// x@h1 lives at 7000 from 10 to 50 s.
    private static Script living() {
        return Script.hosts(2)
                .saw("h1", "live", 10_000, 50_000, "node", "x@h1", "host", "h1", "port", "7000")
                .saw("h1/x", "held", 10_000, 50_000, "node", "x@h1")
                .did("h1/x", "register", Outcome.OK, 10_000, 10_010, "node", "x@h1", "port", "7000")
                .saw("nemesis", "fault", 1_000, 2_000)
                .saw("run", "load", 90_000, 90_000);
    }

    private static Script healedAt(long at, Script script) {
        return script.did("nemesis", "converge", Outcome.OK, at - 500, at, "cycle", "1");
    }

    @Test
    void convergence_slow_isLate_never_isWrong() {
        Checker checker = new ConvergenceChecker(LIMIT, LIMIT);
        assertLate(living().did("nemesis", "converge", Outcome.OK, 2_000, 9_000), checker);
        assertWrong(living().did("nemesis", "converge", Outcome.FAIL, 2_000, 9_000), checker);
    }

    @Test
    void alarm_afterConvergence_isWrong() {
        Checker checker = new AlarmChecker(LIMIT);
        assertLate(alarmAt20(living()), checker);
        assertWrong(alarmAt20(healedAt(15_000, living())), checker);
    }

    @Test
    void deadPort_afterConvergence_isWrong() {
        Checker checker = new LookupChecker(LIMIT);
        assertLate(lookup(healedAt(49_000, living()), 60_000, Outcome.OK, "7000", ""), checker);
        assertWrong(lookup(healedAt(55_000, living()), 60_000, Outcome.OK, "7000", ""), checker);
    }

    @Test
    void localLookup_slow_isLate_refusedOrEmpty_isWrong() {
        Checker checker = new AvailabilityChecker(LIMIT, LIMIT);
        String timeout = "java.net.SocketTimeoutException: Read timed out";
        assertLate(lookup(living(), 20_000, Outcome.OK, "7000", ""), checker);
        assertLate(lookup(living(), 20_000, Outcome.FAIL, "0", timeout), checker);
        assertWrong(lookup(living(), 20_000, Outcome.FAIL, "0", "java.io.EOFException"), checker);
        assertWrong(lookup(living(), 20_000, Outcome.OK, "0", ""), checker);
    }

    @Test
    void watcher_lagsOnAllUpdates_isOnlyLate() {
        Checker checker = new SpreadChecker(LIMIT);
        assertLate(seesX(35_001, seesUpdateAt(35_000)), checker);
        assertLate(seesUpdateAt(51_000), checker);
    }

    @Test
    void watcher_seesALaterUpdateButNotTheElement_isWrong() {
        Checker checker = new SpreadChecker(LIMIT);
        assertWrong(seesUpdateAt(35_000), checker);
        assertWrong(seesX(45_000, seesUpdateAt(31_000)), checker);
    }

    private static Script alarmAt20(Script script) {
        return script.saw("h1", "orphaned", 20_000, 20_000, "peer", "h2");
    }

    /// A local lookup of x@h1 that takes three seconds.
    private static Script lookup(Script script, long at, Outcome how, String port, String error) {
        String[] fields = {"node", "x@h1", "at", "h1", "port", port, "error", error};
        return script.did("h1/reader", "lookup", how, at, at + 3_000, fields);
    }

    /// After a heal at 30 s, a mapping is written, which the watcher sees at this time.
    private static Script seesUpdateAt(long at) {
        return healedAt(30_000, living())
                .did("h1/writer", "put", Outcome.OK, 30_100, 30_110, "key", "m@h", "value", "a:1")
                .saw("h2/watcher", "see", at, at, "node", "m@h", "value", "a:1");
    }

    private static Script seesX(long at, Script script) {
        return script.saw("h2/watcher", "see", at, at, "node", "x@h1", "value", "a:7000");
    }

    private static void assertLate(Script script, Checker checker) {
        Result result = script.judgedBy(checker);
        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.withLimitsReported().verdict()).isEqualTo(Verdict.VALID);
        assertThat(result.withLimitsReported().figures()).containsKey("missed time limits");
    }

    private static void assertWrong(Script script, Checker checker) {
        assertThat(script.judgedBy(checker).withLimitsReported().verdict())
                .isEqualTo(Verdict.INVALID);
    }
}
