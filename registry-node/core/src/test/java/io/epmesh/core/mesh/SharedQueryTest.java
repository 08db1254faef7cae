package io.epmesh.core.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class SharedQueryTest {
    private static final long SECOND = 1_000_000_000L;

    private final List<CompletableFuture<Integer>> asked = new ArrayList<>();
    private final Queue<Runnable> scheduled = new ArrayDeque<>();
    private final List<Long> startTimes = new ArrayList<>();
    private long now;

    /// Running a task of `scheduled` moves the clock to its time.
    private final SharedQuery<Integer> rounds =
            new SharedQuery<>(
                    this::query,
                    () -> now,
                    (task, nanos) -> {
                        long due = now + nanos;
                        scheduled.add(() -> {
                            now = Math.max(now, due);
                            task.run();
                        });
                    });

    private CompletionStage<Integer> query() {
        startTimes.add(now);
        asked.add(new CompletableFuture<>());
        return asked.getLast();
    }

    private CompletableFuture<Integer> ask() {
        return rounds.ask().toCompletableFuture();
    }

    @Test
    void ask_firstCaller_queriesAtOnce() {
        CompletableFuture<Integer> first = ask();
        asked.getFirst().complete(1);

        assertThat(first).isCompletedWithValue(1);
    }

    /// Unauthenticated clients may request the status over a mesh session. A hundred concurrent
    /// requests must not cause a hundred messages to every peer.
    @Test
    void ask_callersDuringAQuery_shareTheNextQuery() {
        CompletableFuture<Integer> first = ask();
        List<CompletableFuture<Integer>> others = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            others.add(ask());
        }
        assertThat(asked).hasSize(1);
        asked.getFirst().complete(1);
        assertThat(first).isCompletedWithValue(1);
        assertThat(others).noneMatch(CompletableFuture::isDone);

        scheduled.remove().run();
        assertThat(asked).hasSize(2);
        asked.getLast().complete(2);
        assertThat(others).allSatisfy(it -> assertThat(it).isCompletedWithValue(2));
    }

    @Test
    void ask_twoSequentialCallers_causeExactlyTwoQueries() {
        CompletableFuture<Integer> first = ask();
        asked.getFirst().complete(1);
        assertThat(first).isDone();
        CompletableFuture<Integer> second = ask();
        assertThat(asked).hasSize(1);

        scheduled.remove().run();
        asked.getLast().complete(2);
        assertThat(second).isCompletedWithValue(2);
        scheduled.remove().run();
        assertThat(scheduled).as("nobody asks").isEmpty();
        assertThat(asked).hasSize(2);
    }

    @Test
    void callersThatNeverPause_cause35QueriesAMinute_andWaitTwoSecondsAtMost() {
        now += 3_600 * SECOND; // idle time saves up no more than the burst
        long start = now;
        while (now - start <= 60 * SECOND) {
            long before = now;
            CompletableFuture<Integer> answer = ask();
            asked.getLast().complete(1);
            assertThat(answer).isDone();
            scheduled.remove().run();
            assertThat(now - before).isLessThanOrEqualTo(2 * SECOND);
        }

        assertThat(startTimes).hasSize(35);
        assertThat(startTimes.subList(0, 5)).containsOnly(start);
    }

    @Test
    void callerEveryThreeSeconds_neverWaits() {
        for (int i = 0; i < 100; i++) {
            CompletableFuture<Integer> answer = ask();
            asked.getLast().complete(i);
            assertThat(answer).isCompletedWithValue(i);
            scheduled.remove().run();
            assertThat(now).isEqualTo(3 * SECOND * i);
            now += 3 * SECOND;
        }
    }

    @Test
    void roundThatFails_failsOnlyItsOwnCallers() {
        CompletableFuture<Integer> first = ask();
        CompletableFuture<Integer> second = ask();
        asked.getFirst().completeExceptionally(new IllegalStateException("stopped"));
        assertThat(first).isCompletedExceptionally();

        scheduled.remove().run();
        asked.getLast().complete(2);
        assertThat(second).isCompletedWithValue(2);
    }

    @Test
    void queryThatThrows_failsItsCallers() {
        SharedQuery<Integer> broken =
                new SharedQuery<>(
                        () -> {
                            throw new IllegalStateException("a bug");
                        },
                        () -> now,
                        (task, _) -> task.run());

        assertThat(broken.ask().toCompletableFuture()).isCompletedExceptionally();
        assertThat(broken.ask().toCompletableFuture()).isCompletedExceptionally();
    }
}
