package io.epmesh.gossip.runtime;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/// Logs when a thread has spent too long on one task: once with its stack, and again when it
/// continues. Checks once a second, on the thread `watchdog`. It counts checks instead of using the
/// clock, so that a peer that was suspended raises no alarm.
final class Watchdog {
    private static final Logger LOG = System.getLogger(Watchdog.class.getName());

    /// A task that takes this long is logged as a stall. That is well above a sync on a busy disk,
    /// which takes a second or two at worst.
    static final int STALL_SECONDS = 5;

    private static final int FRAMES = 20;

    private final List<Watched> watched = new ArrayList<>();
    private final AtomicLong stalls = new AtomicLong();
    private final CountDownLatch stopped = new CountDownLatch(1);

    private static final class Watched {
        final Thread thread;
        final ThreadProgress progress;
        long currentTask;
        int checks;

        Watched(Thread thread, ThreadProgress progress) {
            this.thread = thread;
            this.progress = progress;
        }
    }

    /// Must be called before [#start].
    void watch(Thread thread, ThreadProgress progress) {
        watched.add(new Watched(thread, progress));
    }

    void start() {
        Thread.ofPlatform().name("watchdog").daemon().start(this::run);
    }

    void stop() {
        stopped.countDown();
    }

    long stallCount() {
        return stalls.get();
    }

    private void run() {
        try {
            while (!stopped.await(1, TimeUnit.SECONDS)) {
                check();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Checks all threads; called once a second.
    void check() {
        watched.forEach(this::check);
    }

    private void check(Watched it) {
        long currentTask = it.progress.currentTask();
        if (currentTask != 0 && currentTask == it.currentTask) {
            it.checks++;
            if (it.checks == STALL_SECONDS) {
                stalls.incrementAndGet();
                LOG.log(
                        Level.ERROR,
                        "thread {0} has been busy with one task for {1} s: {2}",
                        it.thread.getName(),
                        STALL_SECONDS,
                        stack(it.thread));
            }
            return;
        }
        if (it.checks >= STALL_SECONDS) {
            LOG.log(Level.INFO, "thread {0} resumed after {1} s", it.thread.getName(), it.checks);
        }
        it.currentTask = currentTask;
        it.checks = 0;
    }

    private static String stack(Thread thread) {
        return Arrays.stream(thread.getStackTrace())
                .limit(FRAMES)
                .map(StackTraceElement::toString)
                .collect(Collectors.joining(" < "));
    }
}
