package io.epmesh.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.history.Outcome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("pure")
class StreamCheckerTest {
    private final Script script = Script.hosts(2);
    private int cycle;

    @Test
    void check_messagesFlow_isValidOnlyAfterAResumption() {
        assertThat(after("[]", 10, 0).verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(after("[]", 20, 1).verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void check_nodedownWhileThePeerWasDown_isNotExcused() {
        script.saw("nemesis", "down", 0, 9_000, "host", "h1");
        assertThat(after("[{nodedown,erl@h2}]", 10, 1).violations())
                .containsExactly("cycle 1, h1: [{nodedown,erl@h2}]");
    }

    @Test
    void check_messagesStop_isInvalid() {
        assertThat(after("[]", 10, 1).violations()).isEmpty();
        assertThat(after("[]", 10, 2).violations())
                .containsExactly("cycle 2, h1: no message arrived");
    }

    private Result after(String problems, int received, int resumptions) {
        cycle++;
        Outcome outcome = problems.equals("[]") ? Outcome.OK : Outcome.FAIL;
        String fields =
                "cycle %d problems %s received %d resumptions %d"
                        .formatted(cycle, problems, received, resumptions);
        return script.did("h1", "stream", outcome, cycle, cycle, fields.split(" ", -1))
                .judgedBy(new StreamChecker());
    }
}
