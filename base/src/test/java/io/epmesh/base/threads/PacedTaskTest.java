package io.epmesh.base.threads;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PacedTaskTest {
    private static final long MILLI = 1_000_000;

    /// `System.nanoTime` may overflow.
    private static final long START = Long.MAX_VALUE - 100 * MILLI;

    @Test
    void request_repeatedBeforeRun_isCoalesced() {
        EmbeddedChannel manual = new EmbeddedChannel();
        AtomicInteger runs = new AtomicInteger();
        PacedTask task = new PacedTask(manual.eventLoop(), runs::incrementAndGet);
        for (int round = 1; round <= 2; round++) {
            task.request();
            task.request();
            manual.runPendingTasks();
            assertThat(runs).hasValue(round);
        }
    }

    @Test
    void pause_burstAfterALongRest_beginsAfterTwentyRuns() {
        Pacer pacer = new Pacer(START - 60_000 * MILLI);
        for (int run = 1; run <= 20; run++) {
            pacer = pacer.afterRun(START);
        }
        assertThat(pacer.pause(START)).isZero();
        assertThat(pacer.afterRun(START).pause(START)).isEqualTo(50 * MILLI);
    }

    @Test
    void pause_afterCostlyWork_growsWithItUpToFiveSeconds() {
        Pacer pacer = new Pacer(START);
        assertThat(pacer.afterWork(START - 300 * MILLI, START).pause(START))
                .isEqualTo(2_000 * MILLI);
        assertThat(pacer.afterWork(START - 9_000 * MILLI, START).pause(START))
                .isEqualTo(5_000 * MILLI);
    }
}
