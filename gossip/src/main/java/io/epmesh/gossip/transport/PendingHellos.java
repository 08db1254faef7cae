package io.epmesh.gossip.transport;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Connections that have not sent their hello yet. If there are too many, in total or from one
/// source, a new one replaces the oldest that has not sent a byte, or otherwise the oldest. A peer
/// sends its first bytes at once, and its hello within a few round trips, so only slow callers lose
/// their place. A source that often sends a wrong key or garbage is barred for a second, and for
/// twice as long each time it continues right afterwards, since every attempt costs a handshake.
/// Owned by the event loop.
final class PendingHellos {
    /// The time for a caller's first byte.
    static final long SILENT_MILLIS = 5_000;

    /// The time for TLS and the hello, however slowly they arrive. It is long because a busy host
    /// that gives up handshakes half done gets them all again.
    static final long DEADLINE_MILLIS = 30_000;

    static final int MAX = 128;
    static final int MAX_PER_SOURCE = 16;

    /// Bad connections of one source within [#WINDOW_NANOS] until it is barred. A peer with the
    /// wrong key makes about one, so others at its address, as behind NAT, still have a chance.
    static final int MAX_BAD = 4;

    static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The longest that a source is barred. A host that has just got the right key waits no longer.
    static final long MAX_BAR_NANOS = TimeUnit.SECONDS.toNanos(16);

    /// Sources whose bad connections are counted.
    static final int MAX_SOURCES = 1_024;

    /// @param since when the first of them was seen
    /// @param bar how long the source is barred from then on, once there are too many
    private record Bad(long since, int count, long bar) {
        boolean isTooMany() {
            return count >= MAX_BAD;
        }

        /// Adds one, seen at `now`.
        Bad and(long now) {
            long age = now - since;
            if (!isTooMany() && age < WINDOW_NANOS) {
                return new Bad(since, count + 1, bar);
            }
            boolean goesOn = isTooMany() && age < 2 * bar;
            return new Bad(now, 1, goesOn ? Math.min(2 * bar, MAX_BAR_NANOS) : WINDOW_NANOS);
        }
    }

    private final LongSupplier nanoTime;
    private final Map<Channel, InetAddress> silent = new LinkedHashMap<>(); // oldest first
    private final Map<Channel, InetAddress> speaking = new LinkedHashMap<>(); // oldest first
    private final Cache<InetAddress, Bad> bad =
            Caffeine.newBuilder().maximumSize(MAX_SOURCES).executor(Runnable::run).build();

    PendingHellos(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /// Adds a connection, unless its source is barred. Another one may be closed for it.
    void add(Channel channel, InetAddress source) {
        if (isBarred(source)) {
            var _ = channel.close();
            return;
        }
        if (count(silent, source) + count(speaking, source) >= MAX_PER_SOURCE) {
            close(oldest(silent, source).or(() -> oldest(speaking, source)));
        } else if (size() >= MAX) {
            close(oldest(silent).or(() -> oldest(speaking)));
        }
        silent.put(channel, source);
        expire(channel, silent, SILENT_MILLIS);
        expire(channel, speaking, DEADLINE_MILLIS);
        var _ = channel.closeFuture().addListener(_ -> remove(channel));
    }

    /// Closes a connection that is among the `waiting` ones after that time.
    private static void expire(Channel channel, Map<Channel, InetAddress> waiting, long millis) {
        Runnable check =
                () -> {
                    if (waiting.containsKey(channel)) {
                        var _ = channel.close();
                    }
                };
        Future<?> timer = channel.eventLoop().schedule(check, millis, TimeUnit.MILLISECONDS);
        var _ = channel.closeFuture().addListener(_ -> timer.cancel(false));
    }

    /// Notes that a connection has sent something.
    void receivedOn(Channel channel) {
        InetAddress source = silent.remove(channel);
        if (source != null) {
            speaking.put(channel, source);
        }
    }

    /// Removes a connection that has sent its hello, or closed.
    void remove(Channel channel) {
        silent.remove(channel);
        speaking.remove(channel);
    }

    /// Counts a connection that was closed because of what it sent.
    void misbehaved(InetAddress source) {
        long now = nanoTime.getAsLong();
        Bad before = bad.getIfPresent(source);
        bad.put(source, before == null ? new Bad(now, 1, WINDOW_NANOS) : before.and(now));
    }

    private boolean isBarred(InetAddress source) {
        Bad seen = bad.getIfPresent(source);
        return seen != null && seen.isTooMany() && nanoTime.getAsLong() - seen.since() < seen.bar();
    }

    int size() {
        return silent.size() + speaking.size();
    }

    private static long count(Map<Channel, InetAddress> channels, InetAddress source) {
        return channels.values().stream().filter(source::equals).count();
    }

    private static Optional<Channel> oldest(Map<Channel, InetAddress> channels) {
        return channels.keySet().stream().findFirst();
    }

    private static Optional<Channel> oldest(
            Map<Channel, InetAddress> channels, InetAddress source) {
        return channels.entrySet().stream()
                .filter(entry -> entry.getValue().equals(source))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private void close(Optional<Channel> slowest) {
        slowest.ifPresent(channel -> {
            remove(channel);
            var _ = channel.close();
        });
    }
}
