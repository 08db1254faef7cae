package io.epmesh.gossip.stack;

import io.epmesh.gossip.transport.Backlog;
import io.epmesh.gossip.transport.PortCounters;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.BiConsumer;
import org.jgroups.Address;
import org.jspecify.annotations.Nullable;

/// Hands messages to a stack, which may block, without ever blocking the caller. Guarded by itself.
///
/// Each destination has one queue for small messages and one for bulk, so that neither a frozen
/// peer nor a large state holds up a probe. A queue has a virtual thread `gossip-send` while it is
/// not empty. Messages beyond the limits are dropped and counted.
final class Senders {
    /// The maximum number of small messages queued for one destination. The [Backlog] limits the
    /// bytes of all queues.
    static final int MAX_WAITING = 1_024;

    private static final System.Logger LOG = System.getLogger(Senders.class.getName());

    private record Lane(Address to, boolean isBulk) {}

    private final Map<Lane, Queue<byte[]>> queues = new HashMap<>();
    private final Backlog backlog;
    private final BiConsumer<Address, byte[]> stack;

    Senders(PortCounters counters, BiConsumer<Address, byte[]> stack) {
        this.backlog = new Backlog(counters);
        this.stack = stack;
    }

    static boolean isBulk(byte[] message) {
        return message.length >= Backlog.BULK_BYTES;
    }

    synchronized void send(Address to, byte[] message) {
        if (!backlog.admit(message)) {
            return;
        }
        Lane lane = new Lane(to, isBulk(message));
        Queue<byte[]> queue = queues.get(lane);
        if (queue == null) {
            queues.put(lane, new ArrayDeque<>(List.of(message)));
            Thread.ofVirtual().name("gossip-send").start(() -> drain(lane));
        } else if (lane.isBulk() || queue.size() < MAX_WAITING) {
            queue.add(message);
        } else {
            backlog.drop(message);
        }
    }

    private void drain(Lane lane) {
        for (byte[] message = next(lane); message != null; message = next(lane)) {
            try {
                stack.accept(lane.to(), message);
                backlog.sent(message);
            } catch (RuntimeException e) { // protocols throw while the channel closes
                LOG.log(Level.DEBUG, "gossip-stack: cannot send to {0}: {1}", lane.to(), e);
                backlog.drop(message);
            }
        }
    }

    private synchronized byte @Nullable [] next(Lane lane) {
        byte[] message = Objects.requireNonNull(queues.get(lane)).poll();
        if (message == null) {
            queues.remove(lane);
        }
        return message;
    }
}
