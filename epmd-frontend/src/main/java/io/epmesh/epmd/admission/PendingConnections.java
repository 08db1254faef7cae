package io.epmesh.epmd.admission;

import io.epmesh.epmd.nodes.SourceQuotas;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/// The connections that have neither registered a node nor been handed over to an extension. Limits
/// how many there are, and how long they stay open. Owned by the event loop.
///
/// Connections from this host are subject only to the total limit. All other hosts together may use
/// half of that limit, and each has its own quota, so they cannot lock out this host's nodes.
public final class PendingConnections {
    /// One pending connection.
    public static final class Pending {
        private final Channel channel;
        private final Optional<InetAddress> remoteSource;
        private final long enteredAt;
        private long lastByteAt;

        private Pending(Channel channel, Optional<InetAddress> remoteSource, long now) {
            this.channel = channel;
            this.remoteSource = remoteSource;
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

    /// Invariant: ordered by the time of admission, oldest first.
    private final Set<Pending> entries = new LinkedHashSet<>();

    /// Counts the pending connections of other hosts against their quotas.
    private final SourceQuotas remoteQuotas;

    private Runnable whenEmpty = () -> {};

    public PendingConnections(EpmdLimits limits, RequestCounters counters, LongSupplier nanoTime) {
        this.limits = limits;
        this.counters = counters;
        this.nanoTime = nanoTime;
        this.remoteQuotas =
                new SourceQuotas(
                        Math.max(1, limits.unidentified() / 2), limits.unidentifiedPerSource());
    }

    public boolean hasRoom(InetAddress remote, boolean isLocal) {
        return entries.size() < limits.unidentified() && (isLocal || remoteQuotas.hasRoom(remote));
    }

    /// Admits a connection. Returns empty if a limit is reached, and the caller must then close the
    /// connection.
    public Optional<Pending> enter(Channel channel, InetAddress remote, boolean isLocal) {
        if (!hasRoom(remote, isLocal)) {
            counters.count(RequestCounters.Event.TURNED_AWAY);
            return Optional.empty();
        }
        Optional<InetAddress> remoteSource = isLocal ? Optional.empty() : Optional.of(remote);
        Pending entry = new Pending(channel, remoteSource, nanoTime.getAsLong());
        entries.add(entry);
        remoteSource.ifPresent(remoteQuotas::take);
        return Optional.of(entry);
    }

    /// Records that data has arrived, which restarts the connection's packet timeout.
    void touch(Pending entry) {
        entry.lastByteAt = nanoTime.getAsLong();
    }

    void leave(Pending entry) {
        if (entries.remove(entry)) {
            entry.remoteSource.ifPresent(remoteQuotas::giveBack);
            if (entries.isEmpty()) {
                whenEmpty.run();
            }
        }
    }

    /// Runs a task whenever the number of pending connections drops to zero, and at once if it is
    /// zero now.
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
    /// @return the number of connections closed
    public int shed(int max) {
        List<Pending> oldest = entries.stream().limit(max).toList();
        oldest.forEach(Pending::close);
        return oldest.size();
    }

    public int size() {
        return entries.size();
    }
}
