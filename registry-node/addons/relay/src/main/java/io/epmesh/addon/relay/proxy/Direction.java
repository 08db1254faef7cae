package io.epmesh.addon.relay.proxy;

import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.base.threads.IoThread;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.util.concurrent.Future;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Carries the bytes of one socket of a [Cable] to the other. Owned by the event loop.
///
/// ```
/// from ─► received ─┬─────── nothing holds it back ───────┬─► pass ─► to
///                   └─► queue ─► pump, when it is due ────┘
/// ```
///
/// Data is queued until the cable allows it and the receiver is connected, and while an
/// [Impairment] delays, limits or stalls it. Once it is allowed, the sender is read only while its
/// data could be forwarded, so TCP slows it down. The queue of an open direction holds at most one
/// read, and under a bandwidth limit one read more than the [Throttle] needs. Data counts towards
/// [HeldBytes], the relay's memory, until the kernel has taken it.
final class Direction {
    /// The maximum number of bytes queued during a stall. It is larger than the one read that may
    /// still arrive after reading has been switched off.
    private static final long MAX_HELD_BYTES = 2 << 20;

    /// The maximum number of bytes to batch before flushing. The TLS handler splits one read into
    /// records of 16 KiB, which would otherwise need several writes.
    private static final long MAX_GATHERED_BYTES = 256 << 10;

    /// The estimated memory overhead of a buffer: its Java objects here and in Netty's write queue.
    private static final int BUFFER_OVERHEAD_BYTES = 256;

    /// An element of the queue.
    ///
    /// @param bytes the data; empty for the end-of-input marker
    /// @param due when the item may be forwarded, by the event loop's clock
    private record Item(Optional<ByteBuf> bytes, long due) {}

    /// The life cycle of a direction, which only ever advances to later constants. Invariant: the
    /// end-of-input marker is in the queue only during [#ENDING], as the last item, and the queue
    /// is empty in all later stages. So the receiver sees a normal close only after all allowed
    /// data, and never if data was lost.
    private enum Stage {
        /// Data is queued until the cable has checked the handshake and calls `allow`.
        WITHHELD,
        FLOWING,
        /// The sender has finished sending.
        ENDING,
        /// All data and the end-of-input marker have been forwarded.
        FINISHED,
        /// Data was dropped, because the sender closed or sent too much during a stall. The cable
        /// is reset when the stall ends.
        LOST,
        /// The cable has ended, and this direction no longer counts towards the relay's memory use.
        CLOSED
    }

    private final Channel from;
    private final HeldBytes held;
    private final Runnable whenFinished;
    private @Nullable Channel to; // null until the target is connected
    private final Impairment impairment = new Impairment();
    private @Nullable Runnable afterBacklog;
    private boolean isStream;
    private final Queue<Item> queue = new ArrayDeque<>();
    private long queuedBytes;
    private long heldBytes;
    private @Nullable Future<?> timer;
    private Stage stage = Stage.WITHHELD;
    private CloseReason ending = CloseReason.CLOSED;

    /// Whether a write or flush to the receiver is in progress. Guards against re-entrant calls.
    private boolean writing;

    /// Whether data is dropped because the receiving node is gone. The opposite direction may still
    /// be delivering that node's last data.
    private boolean discards;

    private long passedBytes;

    /// Creates a direction that has no receiver yet.
    ///
    /// @param held the memory counter that all directions of the relay share
    /// @param whenFinished called after the end-of-input marker was forwarded, and again when the
    ///   kernel has accepted all data
    Direction(Channel from, Effect effect, HeldBytes held, Runnable whenFinished) {
        this.from = from;
        this.held = held;
        this.whenFinished = whenFinished;
        setEffect(effect);
    }

    /// Bytes forwarded so far.
    long passedBytes() {
        return passedBytes;
    }

    /// The memory of the data that is queued, or forwarded and not yet sent.
    long heldBytes() {
        return heldBytes;
    }

    /// Stops withholding the sender's data.
    void allow() {
        advance(Stage.FLOWING);
        pump();
    }

    /// Like [#allow], for a stream. Its sender blocks when 4 MiB are unacknowledged, wherever they
    /// wait, so it feels a bandwidth limit even if they are read. In its own kernel they would be
    /// lost if it halts, because the next ack resets the connection.
    void allowStream() {
        isStream = true;
        allow();
    }

    private void advance(Stage next) {
        if (next.compareTo(stage) > 0) {
            stage = next;
        }
    }

    /// Drops all further data because the receiver is gone, but keeps reading until the sender
    /// closes.
    void discard() {
        discards = true;
        pump();
    }

    boolean discards() {
        return discards;
    }

    private boolean takesMore(Channel receiver) {
        return discards || receiver.isWritable();
    }

    boolean isStalled() {
        return impairment.isStall();
    }

    /// Whether the sender ended or sent too much while stalled: the receiver never gets the rest.
    boolean isLost() {
        return stage == Stage.LOST;
    }

    /// Whether no more data is taken from the sender.
    boolean isEnded() {
        return stage.compareTo(Stage.ENDING) >= 0;
    }

    /// Whether the sender has closed, even if not all its data has been read.
    boolean hasSenderClosed() {
        return isEnded() || !from.isOpen() || IoThread.isClosedByOtherSide(from);
    }

    /// Whether queued data waits for the end of its latency, or for bandwidth.
    boolean isDelaying() {
        return timer != null;
    }

    /// Whether all data and the end-of-input marker have been forwarded.
    boolean isFinished() {
        return stage == Stage.FINISHED;
    }

    /// Starts to forward data to the receiver.
    void connect(Channel receiver) {
        to = receiver;
        updateEnd();
        pump();
    }

    /// Changes how data passes, including queued data.
    void effect(Effect fresh) {
        setEffect(fresh);
        updateEnd();
        pump();
    }

    private void setEffect(Effect fresh) {
        impairment.change(fresh, now());
        if (impairment.wasThrottled()) {
            // A write to a sender that has stopped fails. Its socket must then stay open, because
            // its last data may still wait there.
            from.config().setAutoClose(false);
        }
    }

    /// Whether data is still on its way that a bandwidth limit may have kept back.
    boolean hasBacklog() {
        return impairment.wasThrottled() && stage != Stage.WITHHELD && heldBytes > 0;
    }

    /// Runs `action` once, when the kernel has taken the [backlog][#hasBacklog].
    void afterBacklog(Runnable action) {
        afterBacklog = action;
    }

    /// Chooses when the sender's close is detected. Normally detection is deferred, so that the
    /// sender's remaining data waits in the kernel and not in our buffers. A stalled or unconnected
    /// direction must detect the close at once, and drops that data anyway.
    private void updateEnd() {
        IoThread.deferEndOfInput(from, to != null && !isStalled());
    }

    /// Accepts data from the sender.
    ///
    /// @param bytes owned by this direction from now on
    void received(ByteBuf bytes) {
        Channel receiver = to;
        if (receiver != null && stage == Stage.FLOWING && queue.isEmpty() && impairment.isNone()) {
            hold(cost(bytes));
            pass(receiver, bytes);
            boolean mayGather =
                    receiver.isWritable()
                            || (heldBytes < MAX_GATHERED_BYTES && held.hasRoomForLargeReads());
            if (held.isFull() || !mayGather) {
                flush();
            }
        } else if (isEnded()) {
            bytes.release();
        } else if (isStalled() && queuedBytes > MAX_HELD_BYTES) {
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

    /// Flushes to the receiver; called at the latest when a read completes. Re-entrant calls are
    /// ignored: the TLS handler fires writability events while it encrypts, and a nested flush
    /// would split the write.
    void flush() {
        if (to != null && !writing) {
            writing = true;
            to.flush();
            writing = false;
            if (queue.isEmpty()) {
                updateReading();
            } else {
                pump();
            }
        }
    }

    /// The sender will send no more data.
    void ended(CloseReason why) {
        if (isEnded()) {
            return;
        }
        if (isStalled()) {
            lost();
            return;
        }
        if (stage == Stage.WITHHELD) {
            // The queued data never passed the handshake check, so forward only the close.
            dropQueue();
        }
        ending = why;
        advance(Stage.ENDING);
        enqueue(Optional.empty());
    }

    /// The sender is gone, and its queued data will never be delivered.
    void lost() {
        advance(Stage.LOST);
        dropQueue();
    }

    private void enqueue(Optional<ByteBuf> bytes) {
        queue.add(new Item(bytes, impairment.nextDue(now())));
        pump();
    }

    private long now() {
        return from.eventLoop().ticker().nanoTime();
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
        if (receiver != null && stage != Stage.WITHHELD && !isStalled()) {
            pump(receiver);
        }
        updateReading();
    }

    private void pump(Channel receiver) {
        long now = now();
        while (!queue.isEmpty() && takesMore(receiver)) {
            Item next = queue.element();
            ByteBuf bytes = next.bytes().orElse(null);
            int size = bytes == null ? 0 : bytes.readableBytes();
            int piece = discards ? size : impairment.piece(size);
            long wait = impairment.admit(piece, next.due(), now, !discards);
            if (wait > 0) {
                timer = from.eventLoop().schedule(() -> pump(), wait, TimeUnit.NANOSECONDS);
                break;
            }
            if (bytes != null) {
                pass(receiver, dequeue(bytes, piece));
            } else {
                queue.remove();
                advance(Stage.FINISHED);
                if (!discards) {
                    FrameWriter.finish(receiver, ending);
                }
            }
        }
        receiver.flush();
        if (isFinished()) {
            whenFinished.run();
        }
    }

    /// Takes the first `piece` bytes out of the queue, whose first item is `bytes`.
    private ByteBuf dequeue(ByteBuf bytes, int piece) {
        queuedBytes -= piece;
        if (piece == bytes.readableBytes()) {
            queue.remove();
            return bytes;
        }
        ByteBuf part = bytes.readRetainedSlice(piece);
        hold(cost(part));
        return part;
    }

    /// Writes a buffer to the receiver. Netty may fire a writability event during the write, even
    /// between a frame's header and its body. The `writing` flag stops that event from inserting
    /// other data, and the caller continues forwarding afterwards.
    private void pass(Channel receiver, ByteBuf bytes) {
        if (discards) {
            hold(-cost(bytes));
            bytes.release();
            return;
        }
        passedBytes += bytes.readableBytes();
        Sent sent = new Sent(cost(bytes));
        writing = true;
        ChannelFuture write = receiver.write(bytes);
        writing = false;
        write.addListener(sent);
    }

    /// Accounts for a completed write. This is a class because code from the JVM's C1 compiler
    /// allocates capturing lambdas through a slow runtime call.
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
        if (stage == Stage.CLOSED) {
            return;
        }
        hold(-cost);
        if (!isSuccess && receiver.config().isAutoClose()) {
            var _ = receiver.close();
        } else if (!isSuccess) {
            discard();
        } else if (heldBytes == 0) {
            updateReading();
            if (isFinished()) {
                whenFinished.run();
            }
            Runnable action = afterBacklog;
            if (action != null) {
                afterBacklog = null;
                action.run();
            }
        }
    }

    private void updateReading() {
        if (stage == Stage.CLOSED) {
            return;
        }
        boolean wanted =
                !isEnded()
                        && !isStalled()
                        && to != null
                        && takesMore(to)
                        && queueHasRoom()
                        && hasMemory();
        if (from.config().isAutoRead() != wanted) {
            from.config().setAutoRead(wanted);
        }
    }

    private boolean queueHasRoom() {
        return queuedBytes
                < (isStream || stage == Stage.WITHHELD
                        ? Impairment.MAX_DELAYED_BYTES
                        : impairment.maxQueuedBytes());
    }

    /// When the relay's memory is full, only a direction that holds nothing, or whose handshake is
    /// still being checked, keeps reading.
    private boolean hasMemory() {
        return heldBytes == 0 || stage == Stage.WITHHELD || !held.isFull();
    }

    /// Drops the queued data.
    void close() {
        if (timer != null) {
            timer.cancel(false);
        }
        dropQueue();
        hold(-heldBytes);
        advance(Stage.CLOSED);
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
