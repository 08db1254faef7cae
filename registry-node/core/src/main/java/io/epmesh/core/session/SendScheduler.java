package io.epmesh.core.session;

import io.netty.channel.ChannelFuture;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.IdentityHashMap;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/// Schedules the parts of long answers round-robin across sessions. Their unread bytes share one
/// limit. Above it, further parts wait until a client reads or is disconnected. Owned by the event
/// loop of the sessions.
///
/// After [#TIME_SLICE_NANOS] the loop serves its sockets before it continues.
public final class SendScheduler {
    private static final System.Logger LOG = System.getLogger(SendScheduler.class.getName());

    /// Bounds how long one scheduler delays lookups on the same loop.
    private static final long TIME_SLICE_NANOS = 500_000;

    /// Maximum answers retained at a time. In a large mesh one takes a few megabytes.
    static final int MAX_RETAINED = 8;

    private final long limit;
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    /// Answers that cannot be built part by part, each with its reference count: concurrent
    /// requests share one answer.
    private final IdentityHashMap<Object, Integer> retained = new IdentityHashMap<>();

    private long unreadBytes;
    private boolean scheduled;

    /// @param limit unread bytes at which only short answers are still sent
    SendScheduler(long limit) {
        this.limit = limit;
    }

    /// Queues a task that sends one part.
    void enqueue(Runnable turn, EventExecutor loop) {
        waiting.add(turn);
        schedule(loop);
    }

    /// Counts bytes as unread until their write completes or fails.
    void sent(int bytes, ChannelFuture written) {
        unreadBytes += bytes;
        written.addListener(_ -> {
            unreadBytes -= bytes;
            schedule(written.channel().eventLoop());
        });
    }

    /// Counts a reference to an answer until [#release].
    ///
    /// @return whether there was room for it
    boolean retain(Object answer) {
        if (retained.size() >= MAX_RETAINED && !retained.containsKey(answer)) {
            return false;
        }
        retained.merge(answer, 1, Integer::sum);
        return true;
    }

    void release(Object answer) {
        retained.computeIfPresent(answer, (_, requests) -> requests == 1 ? null : requests - 1);
    }

    /// Runs a task after the loop has served its sockets. With `execute`, the loop may run such
    /// tasks for a second before it reads or accepts anything.
    ///
    /// @param task short; may call this again
    /// @param loop the caller's
    public static void runAfterIo(Runnable task, EventExecutor loop) {
        loop.schedule(task, 0, TimeUnit.NANOSECONDS)
                .addListener((Future<Object> done) -> {
                    if (done.cause() != null && !done.isCancelled()) {
                        LOG.log(Level.ERROR, "a task failed on an event loop", done.cause());
                    }
                });
    }

    private void schedule(EventExecutor loop) {
        if (!scheduled && hasNext()) {
            scheduled = true;
            runAfterIo(() -> run(loop), loop);
        }
    }

    private void run(EventExecutor loop) {
        long end = loop.ticker().nanoTime() + TIME_SLICE_NANOS;
        try {
            while (hasNext() && loop.ticker().nanoTime() - end < 0) {
                waiting.remove().run();
            }
        } finally {
            scheduled = false;
            schedule(loop);
        }
    }

    private boolean hasNext() {
        return unreadBytes < limit && !waiting.isEmpty();
    }
}
