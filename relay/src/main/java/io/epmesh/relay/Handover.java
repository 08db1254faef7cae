package io.epmesh.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import java.util.function.Function;

/// A connection that another server has accepted, to become the source of a cable. The relay sends
/// its client one reply in that server's protocol, before any byte of the target.
///
/// @param channel has no handlers, does not read, and uses epoll if that is available, as the relay
///   does
/// @param source name of the client's node, 1 to 1,500 bytes of UTF-8
/// @param target name of the node to reach, with the same limits
/// @param reply makes the bytes of the reply, on the relay's thread
public record Handover(
        Channel channel,
        String source,
        String target,
        Place place,
        Function<Outcome, byte[]> reply) {
    /// What the reply says. A connection that a policy or a limit resets gets none.
    public enum Outcome {
        JOINED,
        /// The connection is closed after the reply.
        NOT_REACHED
    }

    public Handover {
        TunnelCodec.checkName("source", source);
        TunnelCodec.checkName("target", target);
    }

    /// Makes the cable. Called on the relay's loop, once the channel is registered there.
    void start(Cables cables, Connector connector) {
        if (channel.isActive() && cables.admit(channel)) {
            cables.add(
                            channel,
                            source,
                            target,
                            Route.span(place),
                            cable -> connector.connect(cable, place, new Replying()))
                    .ifPresent(Cable::seekTarget);
        }
    }

    private ByteBuf bytes(Outcome outcome) {
        return Unpooled.wrappedBuffer(reply.apply(outcome));
    }

    private final class Replying implements Connector.Listener {
        @Override
        public void joining(Cable cable) {
            var _ = channel.writeAndFlush(bytes(Outcome.JOINED), channel.voidPromise());
        }

        @Override
        public void failed(Cable cable, TunnelAnswer why) {
            var _ =
                    channel.writeAndFlush(bytes(Outcome.NOT_REACHED))
                            .addListener(ChannelFutureListener.CLOSE);
        }
    }
}
