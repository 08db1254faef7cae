package io.epmesh.gossip.runtime;

import io.epmesh.gossip.replica.Replica;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// The queue of events for the gossip thread. Any thread may add events; only the gossip thread
/// takes them, and closes the queue.
///
/// ```
/// full    messages are dropped and counted, and anti-entropy repairs the loss;
///         requests are refused; the journal's reports wait for room
/// closed  queued events are abandoned, and requests are refused
/// ```
final class Inbox {
    private static final Logger LOG = System.getLogger(Inbox.class.getName());
    private static final int SIZE = 16_384;

    /// Limit on the bytes of all queued messages, since a queue full of large messages would
    /// exhaust the heap.
    static final long BYTES = 18 << 20;

    /// The replica's output is handled after at most this many events.
    private static final int MAX_EVENTS_PER_STEP = 1_000;

    static final String STOPPED = "this peer has stopped";

    private final BlockingQueue<Event> queue = new ArrayBlockingQueue<>(SIZE);
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private final LongSupplier nanoTime;
    private volatile boolean closed;

    interface Event {
        void happen(Replica replica, long now);

        /// Called instead of [#happen] if the queue is closed.
        default void abandon() {}
    }

    /// An event whose caller waits.
    private record Request(Event event, Consumer<String> refuse) implements Event {
        @Override
        public void happen(Replica replica, long now) {
            event.happen(replica, now);
        }

        @Override
        public void abandon() {
            refuse.accept(STOPPED);
        }
    }

    Inbox(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /// Wakes the gossip thread. If the queue is full, it is awake already.
    void wake() {
        queue.offer((_, _) -> {});
    }

    /// Adds another peer's message. If it is lost, anti-entropy repairs that.
    void arrived(byte[] message) {
        Event received =
                (replica, now) -> {
                    bytes.addAndGet(-message.length);
                    replica.received(message, now);
                };
        boolean hasRoom = bytes.addAndGet(message.length) <= BYTES;
        if (!hasRoom || !queue.offer(received)) {
            bytes.addAndGet(-message.length);
            drop();
        }
    }

    /// Adds an event that may be dropped, because its source repeats it.
    void offer(Event event) {
        if (!queue.offer(event)) {
            drop();
        }
    }

    private void drop() {
        long lost = dropped.incrementAndGet();
        if (Long.bitCount(lost) == 1) {
            LOG.log(Level.WARNING, "gossip: the queue is full; events dropped so far: {0}", lost);
        }
    }

    /// Adds an event whose caller waits: it is either run or refused with a reason.
    void request(Event event, Consumer<String> refuse) {
        if (closed) {
            refuse.accept(STOPPED);
        } else if (!queue.offer(new Request(event, refuse))) {
            refuse.accept("busy: %d events are queued. Try again later".formatted(SIZE));
        } else if (closed) {
            abandonQueued();
        }
    }

    /// Adds an event that must not be lost: waits for room, unless the queue is closed.
    void put(Event event) {
        try {
            while (!closed && !queue.offer(event, 100, TimeUnit.MILLISECONDS)) {
                Thread.onSpinWait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    int size() {
        return queue.size();
    }

    long droppedCount() {
        return dropped.get();
    }

    /// Runs the queued events, waiting up to `nanos` for the first. Events that arrive meanwhile
    /// are left for the next call, since a steady stream would otherwise keep the replica's output
    /// from being handled.
    ///
    /// @param progress told when the thread waits, and when it starts another event
    void take(Replica replica, long nanos, ThreadProgress progress) throws InterruptedException {
        progress.waiting();
        Event event = queue.poll(nanos, TimeUnit.NANOSECONDS);
        progress.working();
        for (int more = Math.min(queue.size(), MAX_EVENTS_PER_STEP - 1); event != null; more--) {
            event.happen(replica, nanoTime.getAsLong());
            progress.working();
            event = more > 0 ? queue.poll() : null;
        }
    }

    /// Abandons the queued events, and refuses new requests.
    void close() {
        closed = true;
        abandonQueued();
    }

    private void abandonQueued() {
        for (Event event = queue.poll(); event != null; event = queue.poll()) {
            event.abandon();
        }
    }
}
