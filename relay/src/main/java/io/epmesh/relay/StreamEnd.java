package io.epmesh.relay;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.AttributeKey;
import java.util.Optional;
import java.util.function.Consumer;

/// A node's connection in the cable of a stream. The node gets frames, so that a [CloseReason] can
/// tell it a real end from the loss of a relay. Owned by the event loop.
final class StreamEnd extends FrameWriter {
    /// Finds out whether the node still runs.
    interface Probe {
        /// For a node whose stream port this relay does not know.
        Probe NONE = result -> result.accept(StreamCall.Result.SILENT);

        void ask(Consumer<StreamCall.Result> result);
    }

    private static final AttributeKey<Probe> PROBE = AttributeKey.valueOf(StreamEnd.class, "probe");

    private final Probe probe;

    StreamEnd(Probe probe) {
        this.probe = probe;
    }

    /// The probe for a channel's node, also after it has closed; empty if it is no stream's end.
    static Optional<Probe> probeOf(Channel channel) {
        return Optional.ofNullable(channel.attr(PROBE).get());
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.channel().attr(PROBE).set(probe);
        // A write to a node that has just ended fails. What it has sent must still be read.
        context.channel().config().setAutoClose(false);
    }
}
