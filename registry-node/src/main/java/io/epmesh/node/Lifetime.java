package io.epmesh.node;

import io.epmesh.node.log.DaemonLog;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Decides when a peer ends, and with which exit code. The first reason counts. Thread-safe.
final class Lifetime {
    private static final System.Logger LOG = System.getLogger(Lifetime.class.getName());

    /// How long a signal waits for the peer to close its parts.
    private static final long CLOSE_SECONDS = 8;

    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    private final CountDownLatch closed = new CountDownLatch(1);

    void stop() {
        exitCode.complete(0);
    }

    /// Called on the EPMD event loop when an epmd client stops this peer.
    void stopRequested() {
        LOG.log(Level.INFO, "stopped by an epmd client");
        stop();
    }

    /// A registry that gives wrong answers is worse than one that restarts.
    void stopForBug(Throwable bug) {
        LOG.log(Level.ERROR, "a bug has stopped this peer", bug);
        exitCode.complete(70);
    }

    /// Stops the peer on a signal. The JVM exits when the hook returns.
    void stopOnSignal() {
        try {
            Runtime.getRuntime()
                    .addShutdownHook(
                            Thread.ofPlatform().name("shutdown").unstarted(this::stopAndWait));
        } catch (IllegalStateException _) {
            stop(); // the signal came first
        }
    }

    /// Waits for a reason to stop, runs `close`, and returns the exit code.
    int await(Runnable close) {
        int code = exitCode.join();
        close.run();
        closed.countDown();
        return code;
    }

    private void stopAndWait() {
        stop();
        try {
            if (!closed.await(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                LOG.log(Level.WARNING, "did not shut down within {0} s", CLOSE_SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        DaemonLog.flush();
    }
}
