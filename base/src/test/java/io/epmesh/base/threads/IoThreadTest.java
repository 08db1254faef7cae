package io.epmesh.base.threads;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.Waits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class IoThreadTest {
    /// A loop that shuts down closes its channels first. The final task must run before that,
    /// because the relay uses it to reset its connections.
    @Test
    void stop_loopIsLate_runsTheLastTaskBeforeItShutsDown() {
        IoThread loop = new IoThread("late");
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        CompletableFuture<Boolean> wasShuttingDown = new CompletableFuture<>();
        loop.execute(resumed::join);

        loop.stop(() -> wasShuttingDown.complete(loop.isShuttingDown()), Duration.ofMillis(1));
        resumed.complete(true);

        Waits.await().until(loop::isTerminated);
        assertThat(wasShuttingDown).isCompletedWithValue(false);
    }
}
