package io.epmesh.addon.dns.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.dns.hosts.BackgroundChecks.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BackgroundChecksTest {
    private final Deque<Runnable> running = new ArrayDeque<>();
    private final List<Integer> ran = new ArrayList<>();
    private int changes;
    private Result answer = Result.NO;
    private final BackgroundChecks checks =
            new BackgroundChecks(running::add, Runnable::run, () -> changes++);
    private final List<BackgroundChecks.Check> all =
            IntStream.range(0, 1_000)
                    .<BackgroundChecks.Check>mapToObj(number -> () -> run(number))
                    .toList();

    @Test
    void newChecks_startInTheirOrder_upToTheLimits() {
        round(1_000);
        assertThat(checks.start(3)).isTrue();
        finish();
        assertThat(ran).containsExactly(0, 1, 2);
        checks.start(1_000);
        round(1_000);
        checks.start(1_000);
        assertThat(running).hasSize(BackgroundChecks.MAX_RUNNING);
    }

    @Test
    void repeatOldest_rerunsOneCheck_andReportsOnlyChanges() {
        complete(1_000);
        for (int tick = 0; tick < 2; tick++) {
            checks.repeatOldest();
            checks.start(1_000);
            assertThat(checks.result(all.get(tick))).contains(Result.NO);
            finish();
            answer = Result.YES;
        }
        assertThat(ran).containsExactly(0, 1);
        assertThat(changes).isEqualTo(1);
    }

    @Test
    void repeat_runsACheckOfTheRoundOnce_andIgnoresOthers() {
        complete(50);
        List.of(7, 7, 50).forEach(number -> checks.repeat(all.get(number)));
        checks.start(50);
        finish();
        assertThat(ran).containsExactly(7);
    }

    @Test
    void outage_costsOneCheckATick_andItsEndRepeatsAllThatFailed() {
        answer = Result.FAILED;
        complete(50);
        for (Result next : List.of(Result.FAILED, Result.YES)) {
            answer = next;
            checks.repeatOldest();
            checks.start(50);
            finish();
        }
        assertThat(ran).hasSize(2);
        checks.start(50);
        finish();
        assertThat(all.subList(0, 50)).allMatch(it -> checks.result(it).orElseThrow().isYes());
    }

    @Test
    void checkThatRunsWhileTheSettingsChange_runsAgain() {
        round(1);
        checks.start(1);
        checks.repeatAll();
        checks.start(1);
        finish();
        checks.start(1);
        finish();
        assertThat(ran).containsExactly(0, 0);
    }

    @Test
    void checkThatIsNoLongerAskedFor_isDropped() {
        complete(2);
        round(1);
        assertThat(checks.result(all.get(1))).isEqualTo(Optional.empty());
    }

    private Result run(int number) {
        ran.add(number);
        return answer;
    }

    private void complete(int count) {
        round(count);
        while (checks.start(count) || !running.isEmpty()) {
            finish();
        }
        ran.clear();
        changes = 0;
    }

    private void round(int count) {
        checks.beginRound();
        all.subList(0, count).forEach(checks::result);
        checks.endRound();
    }

    private void finish() {
        while (!running.isEmpty()) {
            running.remove().run();
        }
    }
}
