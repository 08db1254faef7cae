package io.epmesh.gossip.runtime;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.bytes.MalformedException;
import io.epmesh.gossip.journal.Journal;
import io.epmesh.gossip.mappings.JournalCodec;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.mappings.Writes;
import io.epmesh.gossip.wire.StateBatches;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Writes the journal on its own thread, `journal`, so that a slow disk never stops gossip. Local
/// batches are synced, many with one sync, and then reported. Changes from other peers are synced
/// within half a second.
///
/// If the disk cannot keep up with remote changes, or a write fails, further remote records are
/// dropped and a rewrite with the whole state is requested from the gossip thread instead: a record
/// after a missing one could claim to know a writer whose removals are lost. A rewrite is also
/// requested when the journal has grown. The thread owns the journal.
final class JournalWriter {
    private static final Logger LOG = System.getLogger(JournalWriter.class.getName());
    private static final int QUEUE = 1_024;
    private static final long SYNC_NANOS = 500_000_000L;
    private static final long STOP_RETRY_MILLIS = 100;
    static final long RETRY_NANOS = 5_000_000_000L;

    /// The journal is rewritten when it has grown by this much, and doubled.
    private static final long GROWTH_BYTES = 4 << 20;

    /// Notified of each batch, on the journal's thread.
    interface Listener {
        void durable(long batch);

        /// The batch did not reach the disk, and will not.
        void refused(long batch, String reason);

        /// The batch may have reached the disk.
        void failed(long batch, String reason);

        /// A bug has ended the thread. No further batch is reported.
        void broken(Throwable bug);
    }

    private sealed interface Task {
        /// @param before the state without this batch, but with all earlier ones
        record Local(long batch, Bytes record, Mappings before) implements Task {}

        record Remote(Bytes record) implements Task {}

        record Rewrite(Mappings mappings) implements Task {}

        record Stop() implements Task {}
    }

    private final Journal journal;
    private final LongSupplier nanoTime;
    private final Listener listener;
    private final BlockingQueue<Task> queue = new ArrayBlockingQueue<>(QUEUE);
    private final Thread thread;
    private final ThreadProgress progress = new ThreadProgress();
    private final Histogram syncs = new Histogram();

    /// Whether a rewrite is needed. Set by either thread, cleared by the gossip thread.
    private volatile boolean needsRewrite;

    /// The earliest time for the next rewrite. The journal's thread sets it after a failure.
    private volatile long rewriteNotBefore;

    /// A remote record was dropped, and the rewrite that replaces it is not queued yet. Owned by
    /// the gossip thread.
    private boolean dropping;

    /// Why a write has failed, until a rewrite succeeds. Any thread may read it. The journal's
    /// thread owns it, and all fields below.
    private volatile Optional<IOException> failure = Optional.empty();

    /// A sync has failed, so appended records may never reach the disk, even if later syncs
    /// succeed: the kernel may have dropped the pages. Cleared when the records are replaced.
    private boolean syncFailed;

    private long syncedAt = System.nanoTime();
    private boolean dirty;
    private long rewrittenSize;

    JournalWriter(Journal journal, LongSupplier nanoTime, Listener listener) {
        this.journal = journal;
        this.nanoTime = nanoTime;
        this.rewriteNotBefore = nanoTime.getAsLong();
        this.listener = listener;
        this.rewrittenSize = journal.size();
        this.thread = new Thread(this::run, "journal");
        thread.setDaemon(true);
    }

    /// The state that the records of a journal add up to.
    static Mappings replay(List<byte[]> records) throws IOException {
        Mappings restored = Mappings.EMPTY;
        for (byte[] record : records) {
            try {
                restored = JournalCodec.replay(restored, record);
            } catch (MalformedException e) {
                throw new IOException(
                        "the journal contains a record that this version cannot read: "
                                + e.getMessage(),
                        e);
            }
        }
        return restored;
    }

    void start() {
        thread.start();
    }

    Thread thread() {
        return thread;
    }

    Histogram syncs() {
        return syncs;
    }

    Optional<IOException> failure() {
        return failure;
    }

    ThreadProgress progress() {
        return progress;
    }

    /// Never blocks. Returns false if the queue is full; the batch is not written then.
    ///
    /// @param before the state without the batch, but with all earlier ones
    boolean local(Writes.Batch batch, Mappings before) {
        return queue.offer(new Task.Local(batch.id(), batch.record(), before));
    }

    /// Queues a record of another peer's changes without blocking. If the queue is full, this and
    /// later records are dropped until a rewrite is queued.
    void remote(byte[] record) {
        if (dropping || !queue.offer(new Task.Remote(Bytes.wrap(record)))) {
            dropping = true;
            needsRewrite = true;
        }
    }

    /// Whether to queue a rewrite now. After a failure, this is false for [#RETRY_NANOS].
    boolean needsRewrite() {
        return needsRewrite && nanoTime.getAsLong() - rewriteNotBefore >= 0;
    }

    /// Replaces all records with the state, which must include every batch that was queued before.
    /// Never blocks.
    void queueRewrite(Mappings mappings) {
        needsRewrite = false; // before queueing, as a failing rewrite sets it again
        if (queue.offer(new Task.Rewrite(mappings))) {
            dropping = false;
        } else {
            needsRewrite = true;
        }
    }

    /// Writes what is queued, then ends. Waits at most `millis`, twice if the queue is full.
    void stop(long millis) throws InterruptedException {
        if (queue.offer(new Task.Stop(), millis, TimeUnit.MILLISECONDS)) {
            thread.join(millis);
        }
    }

    /// Waits until the journal is closed, however long the disk takes.
    void awaitEnd() throws InterruptedException {
        while (thread.isAlive()) {
            stop(STOP_RETRY_MILLIS); // the queue may have been full before
        }
    }

    private void run() {
        try {
            List<Task> tasks = new ArrayList<>();
            boolean stopped = false;
            while (!stopped) {
                progress.waiting();
                Task first = dirty ? queue.poll(SYNC_NANOS, TimeUnit.NANOSECONDS) : queue.take();
                progress.working();
                if (first != null) {
                    tasks.add(first);
                    queue.drainTo(tasks);
                }
                stopped = tasks.stream().anyMatch(Task.Stop.class::isInstance);
                write(tasks, stopped);
                tasks.clear();
            }
            journal.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            LOG.log(Level.WARNING, "journal: cannot close the file: {0}", e.getMessage());
        } catch (RuntimeException | Error bug) {
            listener.broken(bug);
        }
        progress.waiting();
    }

    private void write(List<Task> tasks, boolean last) {
        List<Long> batches = new ArrayList<>();
        Set<Long> appended = new HashSet<>();
        for (Task task : tasks) {
            if (task instanceof Task.Local local) {
                batches.add(local.batch()); // reported even if an earlier task fails
            }
        }
        try {
            for (Task task : tasks) {
                switch (task) {
                    case Task.Local local -> {
                        if (syncFailed || journal.isDetached()) {
                            rewrite(local.before());
                        }
                        append(local, appended);
                        dirty = true;
                    }
                    case Task.Remote remote -> {
                        if (failure.isEmpty()) {
                            journal.append(remote.record().unsafeArray());
                            dirty = true;
                        }
                    }
                    case Task.Rewrite rewrite -> rewrite(rewrite.mappings());
                    case Task.Stop _ -> {}
                }
            }
            if (dirty && (!batches.isEmpty() || last || isSyncDue())) {
                long began = System.nanoTime();
                syncFailed = true;
                dirty = false;
                journal.force();
                syncFailed = false;
                syncedAt = System.nanoTime();
                syncs.record(syncedAt - began);
            }
            batches.forEach(listener::durable);
            if (journal.size() - rewrittenSize > Math.max(GROWTH_BYTES, rewrittenSize)) {
                needsRewrite = true;
            }
        } catch (IOException e) {
            LOG.log(Level.ERROR, "journal: write failed: {0}", e.toString());
            rewriteNotBefore = nanoTime.getAsLong() + RETRY_NANOS;
            failure = Optional.of(e);
            needsRewrite = true;
            for (long batch : batches) {
                String reason = "cannot write the journal: " + e;
                if (appended.contains(batch)) {
                    listener.failed(batch, reason);
                } else {
                    listener.refused(batch, reason);
                }
            }
        }
    }

    /// @param appended gets the batch if any of it may be in the file
    private void append(Task.Local local, Set<Long> appended) throws IOException {
        try {
            journal.append(local.record().unsafeArray());
            appended.add(local.batch());
        } catch (IOException e) {
            if (e.getSuppressed().length > 0) { // the partial record is still in the file
                appended.add(local.batch());
            }
            throw e;
        }
    }

    private boolean isSyncDue() {
        return System.nanoTime() - syncedAt >= SYNC_NANOS;
    }

    private void rewrite(Mappings mappings) throws IOException {
        journal.rewrite(
                StateBatches.of(mappings.states()).stream().map(JournalCodec::states).toList());
        rewrittenSize = journal.size();
        failure = Optional.empty();
        syncFailed = false;
        dirty = false;
    }
}
