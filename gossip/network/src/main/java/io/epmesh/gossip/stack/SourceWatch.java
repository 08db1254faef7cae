package io.epmesh.gossip.stack;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Runs a check of a stack's discovery source every few seconds, until closed. The check has its
/// own thread `join-source`, since a database or a network share may hang.
final class SourceWatch implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(SourceWatch.class.getName());

    /// The pause before each check. The first check waits too, since hosts that start together
    /// appear in the source one by one.
    private static final Duration PAUSE = Duration.ofSeconds(3);

    private final CountDownLatch closing = new CountDownLatch(1);
    private volatile boolean isConfirmed;

    SourceWatch(Callable<Boolean> check) {
        Thread.ofPlatform().daemon().name("join-source").start(() -> run(check));
    }

    /// Whether the last check returned true.
    boolean isConfirmed() {
        return isConfirmed;
    }

    private void run(Callable<Boolean> check) {
        try {
            while (!closing.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
                isConfirmed = ask(check);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static boolean ask(Callable<Boolean> check) {
        try {
            return check.call();
        } catch (Exception | LinkageError e) { // plug-ins throw either
            LOG.log(Level.DEBUG, "gossip-stack: discovery fails: {0}", StackException.messages(e));
            return false;
        }
    }

    @Override
    public void close() {
        closing.countDown();
    }
}
