package io.epmesh.epmd.requests;

import io.epmesh.epmd.admission.Admission;
import io.epmesh.epmd.admission.PendingConnectionHandler;
import io.epmesh.epmd.admission.PendingConnections;
import io.epmesh.epmd.admission.RequestCounters;
import io.epmesh.epmd.protocol.FrameDecoder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.group.ChannelGroup;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;

/// Receives each accepted connection: admits it and sets up its pipeline, or closes it.
public final class ConnectionSetup extends ChannelInitializer<Channel> {
    /// All connections, so that the server can close them.
    private final ChannelGroup channels;

    private final PendingConnections pending;
    private final Admission admission;
    private final RequestHandler requests;
    private final FaultHandler faults;
    private final Set<Integer> foreignOpcodes;

    /// The number of open channels of any kind at which each new connection evicts a pending one.
    private final int max;

    public ConnectionSetup(
            ChannelGroup channels,
            int max,
            PendingConnections pending,
            Admission admission,
            RequestCounters counters,
            RequestHandler requests,
            Set<Integer> foreignOpcodes) {
        this.channels = channels;
        this.max = max;
        this.pending = pending;
        this.admission = admission;
        this.requests = requests;
        this.faults = new FaultHandler(counters);
        this.foreignOpcodes = Set.copyOf(foreignOpcodes);
    }

    @Override
    protected void initChannel(Channel channel) {
        if (channels.size() >= max) {
            int _ = pending.shed(1); // closes the oldest connection that has not registered
        }
        channels.add(channel);
        Optional<PendingConnections.Pending> entry = enter(channel);
        if (entry.isPresent()) {
            channel.pipeline()
                    .addLast(
                            new PendingConnectionHandler(pending, entry.get()),
                            new FrameDecoder(foreignOpcodes::contains),
                            requests,
                            faults);
        } else {
            ChannelFuture _ = channel.close();
        }
    }

    private Optional<PendingConnections.Pending> enter(Channel channel) {
        // A connection that was reset before the accept has no addresses.
        return channel.remoteAddress() instanceof InetSocketAddress remote
                        && channel.localAddress() instanceof InetSocketAddress
                ? pending.enter(channel, remote.getAddress(), admission.isLocal(channel))
                : Optional.empty();
    }
}
