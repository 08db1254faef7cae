package io.epmesh.gossip.transport;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Connections that have not sent their hello yet. If there are too many, in total or from one
/// source, a new one replaces the oldest that has not sent a byte, or otherwise the oldest. A peer
/// sends its first bytes at once, and its hello within a few round trips, so only slow callers lose
/// their place. A source that often sends a wrong key or garbage is barred for a second, and for
/// twice as long each time it continues right afterwards, since every attempt costs a handshake.
/// Owned by the event loop.
final class PendingHellos {
    /// The timeout for a client's first byte.
    static final long SILENT_MILLIS = 5_000;

    /// The total timeout for the TLS handshake and the hello. It is long because clients retry
    /// aborted handshakes, which adds to the load of a busy host.
    static final long DEADLINE_MILLIS = 30_000;

    static final int MAX = 128;
    static final int MAX_PER_SOURCE = 16;

    /// A source address is barred after this many bad connections within [#WINDOW_NANOS]. A peer
    /// with the wrong key makes only about one in that time, so it does not lock out other peers
    /// behind the same NAT.
    static final int MAX_BAD = 4;

    static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The longest time for which a source is barred. This bounds the wait of a host whose key has
    /// just been corrected.
    static final long MAX_BAR_NANOS = TimeUnit.SECONDS.toNanos(16);

    /// The maximum number of source addresses whose bad connections are counted.
    static final int MAX_SOURCES = 1_024;

    /// The recent bad connections of one source address.
    ///
    /// @param since when the first of these connections was seen
    /// @param bar how long after `since` the source stays barred, once there are too many
    private record Bad(long since, int count, long bar) {
        boolean isTooMany() {
            return count >= MAX_BAD;
        }

        /// Counts another bad connection, seen at `now`.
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

    /// Adds a connection, or closes it if its source is barred. An older connection may be closed
    /// to make room.
    void add(Channel channel, InetAddress source) {
        if (isBarred(source)) {
            var _ = channel.close();
            return;
        }
        if (slowestFirst(source::equals).count() >= MAX_PER_SOURCE) {
            slowestFirst(source::equals).findFirst().ifPresent(this::close);
        } else if (size() >= MAX) {
            slowestFirst(_ -> true).findFirst().ifPresent(this::close);
        }
        silent.put(channel, source);
        expire(channel, silent, SILENT_MILLIS);
        expire(channel, speaking, DEADLINE_MILLIS);
        var _ = channel.closeFuture().addListener(_ -> remove(channel));
    }

    /// Closes the channel if it is in `waiting` after `millis`.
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

    /// The connections from some sources, in the order in which they lose their place.
    private Stream<Channel> slowestFirst(Predicate<InetAddress> isSource) {
        return Stream.concat(silent.entrySet().stream(), speaking.entrySet().stream())
                .filter(it -> isSource.test(it.getValue()))
                .map(Map.Entry::getKey);
    }

    private void close(Channel channel) {
        remove(channel);
        var _ = channel.close();
    }
}
