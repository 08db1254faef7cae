package io.epmesh.gossip.discovery;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The thread `gossip-join` of a network. It joins the mesh, and again after each failure or change
/// of address, until it is closed. Thread-safe.
public final class JoinLoop {
    /// One attempt to join the mesh. After a successful join it blocks until this peer leaves
    /// again.
    public interface Attempt {
        /// {@return false if the attempt to join has failed}
        boolean run() throws InterruptedException;
    }

    private final CountDownLatch closing = new CountDownLatch(1);
    private @Nullable Thread thread; // guarded by this

    public JoinLoop() {}

    /// Starts the thread.
    ///
    /// @param retry the least pause after a failure
    public synchronized void start(
            Thread.Builder kind, PeerSearch search, Duration retry, Attempt attempt) {
        if (thread != null) {
            throw new IllegalStateException("already started");
        }
        thread = kind.name("gossip-join").start(() -> run(search, retry, attempt));
    }

    private void run(PeerSearch search, Duration retry, Attempt attempt) {
        try (search) {
            search.start();
            Duration next = Duration.ZERO;
            while (pause(next)) {
                long jitter = ThreadLocalRandom.current().nextLong(retry.toMillis());
                next = attempt.run() ? Duration.ZERO : retry.plusMillis(jitter);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Waits, and returns whether to go on. [#close] ends the wait.
    public boolean pause(Duration time) throws InterruptedException {
        return !closing.await(time.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// Ends the loop, and waits for its thread.
    ///
    /// @param ifLate gets the thread if it has not ended within the limit
    public synchronized void close(Duration limit, Consumer<Thread> ifLate) {
        closing.countDown();
        try {
            if (thread != null && !thread.join(limit)) {
                ifLate.accept(thread);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
