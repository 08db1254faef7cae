package io.epmesh.core;

import io.epmesh.base.threads.Deadlines;
import io.epmesh.core.log.DaemonLog;
import io.epmesh.core.mesh.Mesh;
import io.epmesh.gossip.WriteOutcome;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Decides when a peer ends, and with which exit code. The first reason counts. Thread-safe.
public final class Lifetime {
    private static final System.Logger LOG = System.getLogger(Lifetime.class.getName());

    /// How long the shutdown hook waits for the peer to close its components.
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(8);

    /// How long leaving the mesh may take during shutdown.
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(3);

    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    private final CountDownLatch closed = new CountDownLatch(1);

    private final boolean stopsOnKill;
    private final Deadlines deadlines;

    public Lifetime(boolean stopsOnKill, Deadlines deadlines) {
        this.stopsOnKill = stopsOnKill;
        this.deadlines = deadlines;
    }

    public void stop() {
        exitCode.complete(0);
    }

    /// Called on the EPMD event loop when a client's KILL was accepted.
    void killRequested() {
        if (stopsOnKill) {
            LOG.log(Level.INFO, "stopped by an epmd client");
            stop();
        } else {
            LOG.log(Level.INFO, "stop-on-kill is false: running on after epmd -kill");
        }
    }

    /// Stops the peer, because a registry that gives wrong answers is worse than one that restarts.
    public void stopForBug(Throwable bug) {
        LOG.log(Level.ERROR, "a bug has stopped this peer", bug);
        exitCode.complete(70);
    }

    /// Leaves the mesh, which stops the peer once the others are notified. After a failure or
    /// timeout the peer stops anyway.
    public void leave(Mesh mesh) {
        LOG.log(Level.INFO, "leave-on-stop: leaving the mesh");
        long millis = deadlines.of("stop", LEAVE_TIMEOUT).toMillis();
        var _ = exitCode.completeOnTimeout(0, millis, TimeUnit.MILLISECONDS);
        mesh.leave(CompletableFuture.completedStage(null))
                .thenAccept(result -> {
                    if (!(result instanceof WriteOutcome.Done)) {
                        LOG.log(Level.WARNING, "leave-on-stop: could not leave: {0}", result);
                    }
                });
    }

    /// Ends the peer on a signal. The JVM exits when the hook returns.
    ///
    /// @param end stops the peer, at once or soon
    public void onSignal(Runnable end) {
        try {
            Runtime.getRuntime()
                    .addShutdownHook(
                            Thread.ofPlatform().name("shutdown").unstarted(() -> endAndWait(end)));
        } catch (IllegalStateException _) {
            stop(); // the JVM is already shutting down
        }
    }

    /// Waits for a reason to stop, runs `close`, and returns the exit code.
    public int await(Runnable close) {
        int code = exitCode.join();
        close.run();
        closed.countDown();
        return code;
    }

    private void endAndWait(Runnable end) {
        if (!exitCode.isDone()) { // the hook also runs at a normal exit, when the code is set
            LOG.log(Level.INFO, "stopping on {0}", signalName().orElse("a signal"));
            end.run();
        }
        Duration timeout = deadlines.of("stop", CLOSE_TIMEOUT);
        try {
            if (!closed.await(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.log(Level.WARNING, "did not shut down within {0} s", timeout.toSeconds());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        DaemonLog.flush();
    }

    /// The signal that has started the JVM's shutdown. Java has no supported API for it, but the
    /// thread that handles a signal is named after it, and waits for the shutdown hooks.
    private static Optional<String> signalName() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(it -> it.matches("SIG[A-Z]+ handler"))
                .map(it -> it.substring(0, it.indexOf(' ')))
                .findFirst();
    }
}
