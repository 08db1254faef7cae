package io.epmesh.base.threads;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.Waits;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TaskThreadTest {
    private final BlockingQueue<Throwable> reported = new LinkedBlockingQueue<>();
    private final TaskThread thread = new TaskThread("tasks", reported::add);

    @AfterEach
    void end() {
        thread.shutdownNow();
    }

    private static void fail() {
        throw new IllegalStateException("a bug");
    }

    private @Nullable Throwable next() throws InterruptedException {
        return reported.poll(Waits.HANG_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Test
    void task_thatThrows_isReportedHoweverItWasSubmitted() throws Exception {
        thread.execute(TaskThreadTest::fail);
        assertThat(next()).hasMessage("a bug");
        var _ = thread.schedule(TaskThreadTest::fail, 1, TimeUnit.MILLISECONDS);
        assertThat(next()).hasMessage("a bug");
        var _ = thread.scheduleWithFixedDelay(TaskThreadTest::fail, 1, 1, TimeUnit.MILLISECONDS);
        assertThat(next()).hasMessage("a bug");
    }

    @Test
    void task_thatRepeatsWithoutThrowing_isNotReported() throws Exception {
        CountDownLatch rounds = new CountDownLatch(3);
        var _ = thread.scheduleAtFixedRate(rounds::countDown, 0, 1, TimeUnit.MILLISECONDS);
        assertThat(rounds.await(Waits.HANG_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
        assertThat(reported).isEmpty();
    }

    @Test
    void task_thatFailsAfterShutdown_isNotReported() throws Exception {
        CountDownLatch ending = new CountDownLatch(1);
        thread.execute(() -> {
            ending.countDown();
            while (!thread.isShutdown()) {
                Thread.onSpinWait();
            }
            fail();
        });
        assertThat(ending.await(Waits.HANG_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
        thread.shutdown();
        assertThat(thread.awaitTermination(Waits.HANG_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
        assertThat(reported).isEmpty();
    }
}
