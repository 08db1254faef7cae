package io.epmesh.addon.relay.proxy;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.AttributeKey;
import java.util.Optional;
import java.util.function.Consumer;

/// The handler on a node's socket for a resumable connection (a stream). Data to the node is framed
/// and ends with a [CloseReason], so that the node can distinguish a real close from a relay
/// failure. Confined to the event loop.
final class StreamEnd extends FrameWriter {
    /// Finds out whether the node still runs.
    interface Probe {
        void ask(Consumer<StreamCall.Result> result);
    }

    private static final AttributeKey<Probe> PROBE = AttributeKey.valueOf(StreamEnd.class, "probe");

    private final Probe probe;

    StreamEnd(Probe probe) {
        this.probe = probe;
    }

    /// Returns the probe for the node on `channel`, even after the channel has closed. Empty if the
    /// channel never had this handler.
    static Optional<Probe> probeOf(Channel channel) {
        return Optional.ofNullable(channel.attr(PROBE).get());
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.channel().attr(PROBE).set(probe);
        // Keep the channel open when a write fails. The node may have just exited, and the data
        // that it sent before must still be read.
        context.channel().config().setAutoClose(false);
    }
}
