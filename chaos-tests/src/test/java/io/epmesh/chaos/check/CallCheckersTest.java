package io.epmesh.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.history.Outcome;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The checkers of the workload `add-node` and of the fault `delay`.
@Tag("pure")
final class CallCheckersTest {
    private final Script script = Script.hosts(3);

    /// Adds an operation of h1's caller about the node `m@s`.
    ///
    /// @param fields more names and values, separated by spaces
    private void add(String function, Outcome outcome, long from, long to, String fields) {
        script.did(
                "h1/caller",
                function,
                outcome,
                from,
                to,
                ("at h1 node m@s key m@s " + fields).split(" ", -1));
    }

    private void assertValid(Checker checker) {
        assertThat(script.judgedBy(checker).verdict()).isEqualTo(Verdict.VALID);
    }

    private void assertViolation(Checker checker, String start) {
        assertThat(script.judgedBy(checker).withLimitsReported().violations())
                .singleElement()
                .asString()
                .startsWith(start);
    }

    @Test
    void rightNode_replacedMapping_isWrongOnlyAfterConvergence() {
        add("put", Outcome.OK, 1, 2, "value 10.0.0.2:7001");
        add("put", Outcome.OK, 3, 4, "value 10.0.0.3:7002");
        add("call", Outcome.OK, 5, 6, "port 7001");
        script.saw("h1", "dump", 7, 8, "mappings", "m@s 10.0.0.3:7002");
        add("first-call", Outcome.OK, 9, 10, "port 7002 expected 7002");
        add("call", Outcome.OK, 11, 12, "port 7002");
        assertValid(new RightNodeChecker());

        add("call", Outcome.OK, 13, 14, "port 7001");
        assertViolation(new RightNodeChecker(), "answered by the node of an outdated mapping");
    }

    @Test
    void rightNode_neitherRegisteredNorMapped_isWrong() {
        add("live", Outcome.INFO, 0, 9, "port 7000");
        add("call", Outcome.OK, 1, 2, "port 7000");
        assertValid(new RightNodeChecker());

        add("put", Outcome.FAIL, 3, 4, "value 10.0.0.2:7001");
        add("call", Outcome.OK, 5, 6, "port 7001");
        assertViolation(new RightNodeChecker(), "answered by a node that is not listed");
    }

    @ParameterizedTest
    @CsvSource({
        "FAIL, port 0 expected 7001, a living node was not reached",
        "OK, port 7002 expected 7001, answered by the wrong node",
        "OK, port 7001 expected 0, a removed mapping was used"
    })
    void firstCall_unexpectedAnswer_isAViolation(Outcome outcome, String fields, String message) {
        add("first-call", Outcome.OK, 1, 2, "port 7001 expected 7001");
        add("first-call", Outcome.FAIL, 3, 4, "port 0 expected 0");
        assertValid(new FirstCallChecker());

        add("first-call", outcome, 5, 8_000, fields);
        assertViolation(new FirstCallChecker(), message);
    }

    @Test
    void endedNode_slowFailure_missesATimeLimit() {
        Checker checker = new EndedNodeChecker(Duration.ofSeconds(2));
        add("ended-call", Outcome.FAIL, 0, 20, "micros 20000");
        assertValid(checker);

        add("ended-call", Outcome.FAIL, 100, 3_600, "micros 3500000");
        Result result = script.judgedBy(checker);
        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.withLimitsReported().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void endedNode_answer_isAViolation() {
        add("ended-call", Outcome.OK, 0, 20, "micros 20000");
        assertViolation(new EndedNodeChecker(Duration.ofSeconds(2)), "answered although");
    }

    @Test
    void connection_ended_isExcusedOnlyByAFaultBetweenItsNodes() {
        script.saw("nemesis", "cut", 10, 20, "links", "h3>h1 h3>h2");
        script.saw("nemesis", "down", 10, 20, "host", "h2");
        script.saw("nemesis", "fault", 50, 60, "kind", "freeze", "what", "FREEZE [h2]");
        add("connection", Outcome.OK, 0, 30, "host h2");
        add("connection", Outcome.FAIL, 0, 30, "host h3");
        add("connection", Outcome.FAIL, 40, 70, "host h2");
        assertValid(new ConnectionChecker());

        add("connection", Outcome.FAIL, 0, 30, "host h2");
        assertViolation(new ConnectionChecker(), "a direct connection ended");
    }

    @Test
    void delay_fastRoundTrip_isAViolation() {
        add("round-trip", Outcome.INFO, 0, 900, "ordered 1000 measured 900");
        assertValid(new DelayChecker());

        add("round-trip", Outcome.INFO, 1_000, 1_001, "ordered 1000 measured 1");
        assertViolation(new DelayChecker(), "packets were not delayed");
    }

    @Test
    void delay_doesNotExcuseAnAlarm() {
        script.did("nemesis", "converge", Outcome.OK, 0, 1, "cycle", "0");
        script.saw("nemesis", "fault", 10_000, 30_000, "kind", "delay");
        script.saw("h1", "orphaned", 14_000, 14_000, "peer", "h2");
        assertViolation(new AlarmChecker(Duration.ofSeconds(5)), "h1 considered h2 gone");
    }
}
