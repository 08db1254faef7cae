package io.epmesh.cli.demo;

import java.time.Duration;

/// Paces the retries of one step, for at most [Sandbox#STEP_TIMEOUT].
final class StepDeadline {
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final long start = System.nanoTime();

    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - start);
    }

    /// Waits for the next attempt. Returns false if the time is up.
    boolean pause() throws InterruptedException {
        Thread.sleep(PAUSE);
        return elapsed().compareTo(Sandbox.STEP_TIMEOUT) < 0;
    }
}
