package io.epmesh.epmd.admission;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.util.LinkedHashMap;
import java.util.Map;

/// Limits the memory used by replies that their clients have not read yet. Owned by the event loop.
///
/// Replies to NAMES and DUMP grow with the number of names. If a client requested them on many
/// connections and never read, the server would buffer a copy for each connection. Above the limit,
/// the connection that has waited longest is closed. A client that does read finishes long before
/// its connection becomes the oldest.
public final class UnreadReplies {
    private final long max;
    private final RequestCounters counters;

    /// The number of unsent bytes for each connection. Invariant: only open connections, the
    /// longest-waiting first.
    private final Map<Channel, Long> waiting = new LinkedHashMap<>();

    /// Invariant: the sum of the values in `waiting`.
    private long bytes;

    /// @param max the limit on the unsent bytes of all connections together
    public UnreadReplies(long max, RequestCounters counters) {
        this.max = max;
        this.counters = counters;
    }

    /// Counts a connection's final reply, unless it has been sent at once, until the connection
    /// closes. If the total exceeds the limit, closes the connections that have waited longest.
    public void add(ChannelFuture written, long size) {
        if (written.isDone()) {
            return;
        }
        Channel channel = written.channel();
        waiting.put(channel, size);
        bytes += size;
        channel.closeFuture().addListener(_ -> remove(channel));
        while (bytes > max && waiting.size() > 1) {
            Channel longest = waiting.keySet().iterator().next();
            remove(longest);
            counters.count(RequestCounters.Event.TURNED_AWAY);
            ChannelFuture _ = longest.close();
        }
    }

    private void remove(Channel channel) {
        Long size = waiting.remove(channel);
        bytes -= size == null ? 0 : size;
    }

    long bytes() {
        return bytes;
    }
}
