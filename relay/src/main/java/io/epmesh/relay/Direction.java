package io.epmesh.relay;

import io.epmesh.base.network.Effect;
import io.epmesh.base.threads.IoThread;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.util.concurrent.Future;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One direction of a cable: the data that one end sends to the other. Owned by the event loop.
///
/// Data is forwarded at once, or queued: until it is allowed, until it is due, until the receiver
/// is connected, or while the direction is stalled. The sender is read only while its data could be
/// forwarded, so the queue of an undelayed direction holds at most one read. Data counts towards
/// [HeldBytes] until the kernel has taken it.
final class Direction {
    /// Most bytes in flight in a delayed direction. With 50 ms of latency, that is 80 MiB/s.
    private static final long MAX_DELAYED_BYTES = 4 << 20;

    /// More than one read can still deliver after reading is switched off.
    private static final long MAX_HELD_BYTES = 2 << 20;

    /// What a buffer costs besides its capacity: its objects here and in Netty's queue.
    private static final int BUFFER_OVERHEAD_BYTES = 256;

    /// @param bytes empty for the end of the sender's data
    /// @param due when it may be forwarded, by [System#nanoTime]
    private record Item(Optional<ByteBuf> bytes, long due) {}

    private final Channel from;
    private final HeldBytes held;
    private final Runnable whenFinished;
    private @Nullable Channel to; // null until the target is connected
    private Effect effect;
    private final Queue<Item> queue = new ArrayDeque<>();
    private long queuedBytes;
    private long heldBytes;
    private long lastDue = System.nanoTime();
    private @Nullable Future<?> timer;
    private boolean withheld = true;
    private boolean writing;
    private boolean closed;
    private boolean lost;
    private boolean ended;
    private boolean finished;
    private long passedBytes;

    /// @param held by all directions of the relay
    /// @param whenFinished called after the end of the data was forwarded, and when it is sent
    Direction(Channel from, Effect effect, HeldBytes held, Runnable whenFinished) {
        this.from = from;
        this.held = held;
        this.effect = effect;
        this.whenFinished = whenFinished;
    }

    /// Bytes forwarded so far.
    long passedBytes() {
        return passedBytes;
    }

    /// The memory of the data that is queued, or forwarded and not yet sent.
    long heldBytes() {
        return heldBytes;
    }

    boolean isWithheld() {
        return withheld;
    }

    /// Stops withholding the sender's data.
    void allow() {
        withheld = false;
        pump();
    }

    boolean isStalled() {
        return effect instanceof Effect.Stall;
    }

    /// Whether the sender ended or sent too much while stalled: the receiver never gets the rest.
    boolean isLost() {
        return lost;
    }

    /// Whether the sender has finished sending.
    boolean isEnded() {
        return ended;
    }

    /// Whether all data and its end have been forwarded.
    boolean isFinished() {
        return finished;
    }

    /// Starts to forward data to the receiver.
    void connect(Channel receiver) {
        to = receiver;
        updateEnd();
        pump();
    }

    /// Changes how data passes, including queued data.
    void effect(Effect fresh) {
        effect = fresh;
        lastDue = System.nanoTime();
        updateEnd();
        pump();
    }

    /// The data of a sender that has closed waits in the kernel. Only a stalled or unconnected
    /// direction must learn of the end at once, and it never delivers that data.
    private void updateEnd() {
        IoThread.deferEndOfInput(from, to != null && !isStalled());
    }

    /// Accepts data from the sender.
    ///
    /// @param bytes owned by this direction from now on
    void received(ByteBuf bytes) {
        Channel receiver = to;
        if (receiver != null && !withheld && queue.isEmpty() && effect instanceof Effect.Open) {
            hold(cost(bytes));
            pass(receiver, bytes);
            if (held.isFull() || !receiver.isWritable()) {
                receiver.flush(); // if the kernel takes it all, reading need not be switched off
            }
            updateReading();
        } else if (lost || (isStalled() && queuedBytes > MAX_HELD_BYTES)) {
            bytes.release();
            lost();
        } else {
            hold(cost(bytes));
            queuedBytes += bytes.readableBytes();
            enqueue(Optional.of(bytes));
        }
    }

    private static long cost(ByteBuf bytes) {
        return (long) bytes.capacity() + BUFFER_OVERHEAD_BYTES;
    }

    private void hold(long change) {
        heldBytes += change;
        held.add(change);
    }

    /// Flushes to the receiver, at the end of a read.
    void flush() {
        if (to != null) {
            to.flush();
        }
    }

    /// The sender will send no more data.
    void ended() {
        if (!ended) {
            ended = true;
            if (isStalled()) {
                lost();
            } else {
                if (withheld) { // its first message stays incomplete, so only the end passes
                    dropQueue();
                    withheld = false;
                }
                enqueue(Optional.empty());
            }
        }
    }

    /// The sender is gone, and its queued data will never be delivered.
    void lost() {
        lost = true;
        dropQueue();
    }

    private void enqueue(Optional<ByteBuf> bytes) {
        long now = System.nanoTime();
        if (effect instanceof Effect.Slow(var latency, var jitter)) {
            long random = jitter.isZero() ? 0 : nextLong(jitter.toNanos());
            lastDue = Math.max(lastDue, now + latency.toNanos() + random);
        } else {
            lastDue = now;
        }
        queue.add(new Item(bytes, lastDue));
        pump();
    }

    private static long nextLong(long bound) {
        return ThreadLocalRandom.current().nextLong(bound);
    }

    /// Forwards the data that is due. Also called when the receiver can take more.
    void pump() {
        if (writing) {
            return;
        }
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
        Channel receiver = to;
        if (receiver != null && !withheld && !isStalled()) {
            pump(receiver);
        }
        updateReading();
    }

    private void pump(Channel receiver) {
        long now = System.nanoTime();
        while (!queue.isEmpty() && receiver.isWritable()) {
            Item next = queue.element();
            long wait = next.due() - now;
            if (wait > 0 && effect instanceof Effect.Slow) {
                timer = from.eventLoop().schedule(() -> pump(), wait, TimeUnit.NANOSECONDS);
                break;
            }
            queue.remove();
            if (next.bytes().isPresent()) {
                queuedBytes -= next.bytes().get().readableBytes();
                pass(receiver, next.bytes().get());
            } else {
                finished = true;
                TunnelFrames.finish(receiver);
            }
        }
        receiver.flush();
        if (finished) {
            whenFinished.run();
        }
    }

    /// Netty reports a change of writability within a write, even between the header and the body
    /// of a frame. No other data may be written then, so the caller goes on afterwards.
    private void pass(Channel receiver, ByteBuf bytes) {
        passedBytes += bytes.readableBytes();
        Sent sent = new Sent(cost(bytes));
        writing = true;
        ChannelFuture write = receiver.write(bytes);
        writing = false;
        write.addListener(sent);
    }

    /// Not a lambda: C1 allocates those by a slow call into the virtual machine.
    private final class Sent implements ChannelFutureListener {
        private final long cost;

        Sent(long cost) {
            this.cost = cost;
        }

        @Override
        public void operationComplete(ChannelFuture write) {
            sent(write.channel(), cost, write.isSuccess());
        }
    }

    private void sent(Channel receiver, long cost, boolean isSuccess) {
        if (closed) {
            return;
        }
        hold(-cost);
        if (!isSuccess) {
            var _ = receiver.close();
        } else if (heldBytes == 0) {
            updateReading();
            if (finished) {
                whenFinished.run();
            }
        }
    }

    private void updateReading() {
        boolean wanted =
                !ended
                        && !isStalled()
                        && to != null
                        && to.isWritable()
                        && queuedBytes < MAX_DELAYED_BYTES
                        && (heldBytes == 0 || withheld || !held.isFull());
        if (from.config().isAutoRead() != wanted) {
            from.config().setAutoRead(wanted);
        }
    }

    /// Drops the queued data.
    void close() {
        if (timer != null) {
            timer.cancel(false);
        }
        dropQueue();
        hold(-heldBytes);
        closed = true;
    }

    private void dropQueue() {
        for (Item item : queue) {
            item.bytes()
                    .ifPresent(bytes -> {
                        hold(-cost(bytes));
                        bytes.release();
                    });
        }
        queue.clear();
        queuedBytes = 0;
    }
}
