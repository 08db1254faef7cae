package io.epmesh.core.mesh;

import io.epmesh.base.threads.Deadlines;
import io.epmesh.base.threads.TaskThread;
import io.epmesh.gossip.journal.Identity;
import io.epmesh.gossip.journal.Journal;
import io.epmesh.gossip.runtime.Gossip;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Restarts [Replication] under a new identity when another peer uses the current one, or when a
/// failed data directory works again. Only the thread `new-identity` changes `state` and `data`.
public final class IdentityRenewal {
    static final Duration DISK_TIMEOUT = Duration.ofSeconds(2);
    static final Duration RETRY = Duration.ofSeconds(2);
    static final Duration LEAVE_GRACE = Duration.ofMillis(300);
    private static final System.Logger LOG = System.getLogger(Replication.class.getName());

    private enum State {
        /// No renewal is under way. A directory that has failed is retried periodically.
        IDLE,
        /// Gossip has stopped, and the directory is being reopened with a new identity.
        REOPENING,
        /// Reopening has timed out. Gossip runs under a temporary identity, without a journal.
        WAITING_FOR_DISK,
        /// The temporary identity has `LEAVE_GRACE` to leave the mesh, or peers list it as dead.
        LEAVING
    }

    /// The owning thread, and an executor for work that blocks for as long as the disk hangs.
    public record Threads(ScheduledExecutorService owner, Executor disk, Duration diskTimeout) {
        public static Threads create(Consumer<Throwable> onBug, Deadlines deadlines) {
            TaskThread owner = new TaskThread("new-identity", onBug);
            owner.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
            Executor disk = task -> Thread.ofPlatform().name("reopen-data").daemon().start(task);
            return new Threads(owner, disk, deadlines.of("disk", DISK_TIMEOUT));
        }
    }

    private final Replication replication;
    private final Path directory;
    private final String mesh;
    private final Threads threads;
    private volatile State state = State.IDLE;
    private volatile DataDirectory data;
    private volatile boolean stopped;

    IdentityRenewal(Replication replication, Path directory, String mesh, Threads threads)
            throws DataDirectory.InUseException, IOException {
        this.replication = replication;
        this.directory = directory;
        this.mesh = mesh;
        this.threads = threads;
        this.data = DataDirectory.open(directory, mesh);
    }

    DataDirectory data() {
        return data;
    }

    boolean isLeaving() {
        return state == State.LEAVING;
    }

    /// Replaces the current identity, unless another renewal does so first.
    void request(boolean wasForgotten) {
        Identity taken = data.identity();
        threads.owner().execute(() -> renew(taken, wasForgotten));
    }

    void retryIfFailed() {
        if (!data.identity().persistent()) {
            var _ = schedule(this::retry, RETRY);
        }
    }

    /// Does not wait. A renewal that is under way calls [Replication#close] again when it ends.
    void stop() {
        stopped = true;
        threads.owner()
                .execute(() -> {
                    if (state == State.IDLE) {
                        threads.owner().shutdown();
                    }
                });
    }

    private void renew(Identity taken, boolean wasForgotten) {
        if (stopped || state != State.IDLE || !taken.equals(data.identity())) {
            return;
        }
        state = State.REOPENING;
        Gossip old = replication.running();
        DataDirectory held = data;
        old.close();
        Runnable useTemporary = () -> restart(DataDirectory.none(), State.WAITING_FOR_DISK);
        Future<?> timeout = schedule(useTemporary, threads.diskTimeout());
        threads.disk().execute(() -> reopen(old, held, wasForgotten, timeout));
    }

    private void reopen(Gossip old, DataDirectory held, boolean wasForgotten, Future<?> timeout) {
        try {
            old.awaitJournal();
            try (held) {
                if (held.identity().persistent()) {
                    DataDirectory.renew(directory, wasForgotten);
                }
            }
            DataDirectory next = DataDirectory.open(directory, mesh);
            timeout.cancel(false);
            threads.owner().execute(() -> switchTo(next));
        } catch (Exception e) {
            timeout.cancel(false);
            replication.failed(e);
        }
    }

    private void retry() {
        if (stopped || state != State.IDLE || data.identity().persistent()) {
            return; // a renewal schedules the next retry itself
        }
        try {
            DataDirectory next = data.retry(directory, mesh);
            if (next.identity().persistent()) {
                switchTo(next);
            } else {
                data = next;
                retryIfFailed();
            }
        } catch (DataDirectory.InUseException | Journal.NewerFormatException e) {
            LOG.log(Level.ERROR, "{0}. This peer keeps its temporary identity", e.getMessage());
        }
    }

    private void switchTo(DataDirectory next) {
        if (state == State.REOPENING) {
            restart(next, State.IDLE);
        } else {
            state = State.LEAVING;
            var _ = replication.running().leave();
            var _ = schedule(() -> finishLeaving(next), LEAVE_GRACE);
        }
    }

    private void finishLeaving(DataDirectory next) {
        replication.running().close();
        restart(next, State.IDLE);
    }

    private void restart(DataDirectory next, State nextState) {
        data = next;
        state = nextState;
        try {
            replication.restart();
            retryIfFailed();
        } catch (IOException e) {
            replication.failed(e);
        }
        if (stopped) { // the first call of close may have missed the new gossip and directory
            replication.close();
        }
    }

    private Future<?> schedule(Runnable task, Duration delay) {
        return threads.owner().schedule(task, delay.toMillis(), TimeUnit.MILLISECONDS);
    }
}
