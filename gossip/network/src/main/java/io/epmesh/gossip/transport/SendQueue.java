package io.epmesh.gossip.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// The outgoing frames of one connection. Owned by the event loop.
///
/// A few small frames are queued while the connection opens; afterwards they are dropped if the
/// channel's buffer is full. Bulk frames, the parts of a large message, are always queued, since
/// the message is useless unless all parts arrive. They are written a few at a time, so that probes
/// can overtake them.
final class SendQueue {
    private static final int MAX_WAITING = 64;
    private static final int BULK_UNDER_WAY = 4;

    private final Backlog backlog;
    private final Queue<byte[]> waiting = new ArrayDeque<>();
    private final Queue<byte[]> bulk = new ArrayDeque<>();
    private int bulkUnderWay;
    private @Nullable Channel channel; // null until it is open
    private @Nullable Runnable drained;

    SendQueue(Backlog backlog) {
        this.backlog = backlog;
    }

    /// Adds a frame that the backlog has admitted.
    void add(byte[] frame) {
        if (frame.length >= Backlog.BULK_BYTES) {
            bulk.add(frame);
            pump();
        } else if (channel == null && waiting.size() < MAX_WAITING) {
            waiting.add(frame);
        } else if (channel != null && channel.isWritable()) {
            write(channel, frame);
        } else {
            backlog.drop(frame);
        }
    }

    /// Starts to write.
    void open(Channel open) {
        channel = open;
        while (!waiting.isEmpty()) {
            write(open, waiting.remove());
        }
        pump();
    }

    /// Runs an action once all frames have been handed to the channel.
    void whenDrained(Runnable action) {
        drained = action;
        pump();
    }

    /// Drops the frames that still wait.
    void clear() {
        waiting.forEach(backlog::drop);
        waiting.clear();
        bulk.forEach(backlog::drop);
        bulk.clear();
    }

    private void pump() {
        Channel open = channel;
        if (open == null) {
            return;
        }
        while (open.isActive() && bulkUnderWay < BULK_UNDER_WAY && !bulk.isEmpty()) {
            bulkUnderWay++;
            write(open, bulk.remove());
        }
        Runnable action = drained;
        if (action != null && bulk.isEmpty()) {
            drained = null;
            action.run();
        }
    }

    private void write(Channel open, byte[] frame) {
        ByteBuf bytes = open.alloc().ioBuffer(Integer.BYTES + frame.length);
        bytes.writeInt(frame.length).writeBytes(frame);
        var _ = open.writeAndFlush(bytes).addListener(_ -> written(frame));
    }

    private void written(byte[] frame) {
        backlog.sent(frame);
        if (frame.length >= Backlog.BULK_BYTES) {
            bulkUnderWay--;
            pump();
        }
    }
}
