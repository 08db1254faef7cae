package io.epmesh.epmd.admission;

import io.epmesh.epmd.nodes.SourceShares;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/// The connections that have neither registered nor been handed over. Limits how many there are,
/// and how long they may take. Owned by the event loop.
///
/// Only the total limits connections from this host. Other hosts may have half of it in all, and
/// each a share, so they cannot keep this host's nodes out.
public final class PendingConnections {
    /// One pending connection.
    public static final class Pending {
        private final Channel channel;
        private final Optional<InetAddress> stranger;
        private final long enteredAt;
        private long lastByteAt;

        private Pending(Channel channel, Optional<InetAddress> stranger, long now) {
            this.channel = channel;
            this.stranger = stranger;
            enteredAt = now;
            lastByteAt = now;
        }

        private void close() {
            ChannelFuture _ = channel.close();
        }
    }

    private final EpmdLimits limits;
    private final RequestCounters counters;
    private final LongSupplier nanoTime;

    /// Invariant: in the order of entry.
    private final Set<Pending> entries = new LinkedHashSet<>();

    /// The shares of other hosts.
    private final SourceShares strangers;

    private Runnable whenEmpty = () -> {};

    public PendingConnections(EpmdLimits limits, RequestCounters counters, LongSupplier nanoTime) {
        this.limits = limits;
        this.counters = counters;
        this.nanoTime = nanoTime;
        this.strangers =
                new SourceShares(
                        Math.max(1, limits.unidentified() / 2), limits.unidentifiedPerSource());
    }

    public boolean hasRoom(InetAddress remote, boolean isLocal) {
        return entries.size() < limits.unidentified() && (isLocal || strangers.hasRoom(remote));
    }

    /// Admits a connection, or returns empty; the caller then closes it.
    public Optional<Pending> enter(Channel channel, InetAddress remote, boolean isLocal) {
        if (!hasRoom(remote, isLocal)) {
            counters.count(RequestCounters.Event.TURNED_AWAY);
            return Optional.empty();
        }
        Optional<InetAddress> stranger = isLocal ? Optional.empty() : Optional.of(remote);
        Pending entry = new Pending(channel, stranger, nanoTime.getAsLong());
        entries.add(entry);
        stranger.ifPresent(strangers::take);
        return Optional.of(entry);
    }

    /// Data arrived.
    void touch(Pending entry) {
        entry.lastByteAt = nanoTime.getAsLong();
    }

    void leave(Pending entry) {
        if (entries.remove(entry)) {
            entry.stranger.ifPresent(strangers::giveBack);
            if (entries.isEmpty()) {
                whenEmpty.run();
            }
        }
    }

    /// Runs a task now if no connection is pending, and whenever the last one has left.
    public void whenEmpty(Runnable task) {
        whenEmpty = task;
        if (entries.isEmpty()) {
            task.run();
        }
    }

    /// Closes connections that are silent for longer than the packet timeout, or past the deadline.
    public void sweep() {
        long now = nanoTime.getAsLong();
        long silence = limits.packetTimeout().toNanos();
        long deadline = limits.requestDeadline().toNanos();
        List<Pending> late =
                entries.stream()
                        .filter(g -> now - g.lastByteAt > silence || now - g.enteredAt > deadline)
                        .toList();
        late.forEach(entry -> {
            counters.count(RequestCounters.Event.TIMEOUT);
            entry.close();
        });
    }

    /// Closes the oldest connections, to free file descriptors.
    ///
    /// @return how many there were
    public int shed(int most) {
        List<Pending> oldest = entries.stream().limit(most).toList();
        oldest.forEach(Pending::close);
        return oldest.size();
    }

    public int size() {
        return entries.size();
    }
}
