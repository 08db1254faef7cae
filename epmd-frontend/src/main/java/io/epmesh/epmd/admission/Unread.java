package io.epmesh.epmd.admission;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOutboundBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/// Last replies that their clients have not read, so they take up memory here. Owned by the event
/// loop.
///
/// NAMES and DUMP grow with the number of names. A client that asks for them on many connections
/// and reads none would keep a copy for each. Beyond the limit, the connection that has waited
/// longest is closed: a client that reads is done long before.
public final class Unread {
    private final long most;
    private final RequestCounters counters;

    /// Invariant: open connections, in the order in which they began to wait, and their bytes.
    private final Map<Channel, Long> waiting = new LinkedHashMap<>();

    /// Invariant: the sum of the above.
    private long bytes;

    /// @param most bytes that wait at a time
    public Unread(long most, RequestCounters counters) {
        this.most = most;
        this.counters = counters;
    }

    /// Records the unsent rest of a last reply, after which the connection closes.
    public void add(Channel channel) {
        ChannelOutboundBuffer left = channel.unsafe().outboundBuffer();
        if (left == null || left.totalPendingWriteBytes() == 0) {
            return;
        }
        waiting.put(channel, left.totalPendingWriteBytes());
        bytes += left.totalPendingWriteBytes();
        channel.closeFuture().addListener(_ -> remove(channel));
        while (bytes > most && waiting.size() > 1) {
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
