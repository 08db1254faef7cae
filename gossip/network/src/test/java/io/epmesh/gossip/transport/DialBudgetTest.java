package io.epmesh.gossip.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DialBudgetTest {
    private static final long MILLI = 1_000_000L;
    private static final long START = -5_000 * MILLI;

    private final DialBudget budget = new DialBudget(new SplittableRandom(1), START);

    @Test
    void burst_afterALongRest_servesASmallMeshAndItsSeeds() {
        long now = START + 3_600_000 * MILLI;

        assertThat(IntStream.range(0, 100).filter(_ -> budget.tryAcquire(0, now)).count())
                .isBetween(16L, 25L);
    }

    @ParameterizedTest
    @CsvSource({"0, 1100, 1300", "3, 130, 170", "100, 30, 45"})
    void dialsInAMinute_fallWithTheRunningHandshakes(int handshakes, long min, long max) {
        long dials =
                LongStream.range(0, 60_000)
                        .filter(millis -> budget.tryAcquire(handshakes, START + millis * MILLI))
                        .count();

        assertThat(dials).isBetween(min, max);
    }

    @Test
    void backoff_ofPeersThatFailedTogether_endsAtDifferentTimes() {
        SplittableRandom random = new SplittableRandom(1);
        int over = 0;
        for (int i = 0; i < 100; i++) {
            Backoff backoff = new Backoff();
            backoff.failed(random, START);
            assertThat(backoff.isOver(START + 100 * MILLI)).isFalse();
            assertThat(backoff.isOver(START + 250 * MILLI)).isTrue();
            over += backoff.isOver(START + 190 * MILLI) ? 1 : 0;
        }

        assertThat(over).isBetween(30, 70);
    }
}
