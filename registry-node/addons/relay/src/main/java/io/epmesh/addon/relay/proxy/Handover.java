package io.epmesh.addon.relay.proxy;

import io.epmesh.addon.relay.api.NotResumableReason;
import io.epmesh.core.lookup.StreamPort;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// A connection that another server in this process has accepted, and hands to the relay to be
/// forwarded to a node as a cable. Before any data from the target, the relay sends the client one
/// reply in that server's protocol. A *stream* is a cable's resumable mode.
///
/// @param channel must have no handlers, must not be reading, and must use epoll if available, as
///   the relay does
/// @param source name of the client's node, 1 to 1,500 bytes of UTF-8
/// @param target name of the node to reach, with the same limits
/// @param notResumableReason why the cable will not be resumable, if that is already known
/// @param sourcePort finds the stream port of the client's node, if it has registered one with this
///   peer; called on the relay's thread
/// @param reply encodes the reply; called on the relay's thread
public record Handover(
        Channel channel,
        String source,
        String target,
        Target destination,
        ConnectMode mode,
        NotResumableReason notResumableReason,
        Supplier<Optional<StreamPort>> sourcePort,
        Function<Outcome, byte[]> reply) {
    /// How long a client should wait for the next reply after [Outcome#DELAYED].
    public static final Duration DELAY = Deadline.CHECK.multipliedBy(3);

    /// The result that the reply reports. A connection that is reset by a policy or a limit gets no
    /// reply.
    public enum Outcome {
        /// No result yet, because the target's relay is on a slow link. Another reply follows.
        DELAYED,
        JOINED,
        /// Joined, and the cable carries a stream.
        STREAM,
        /// The stream must not be resumed. The connection is closed after the reply.
        ENDED,
        /// The target could not be reached. The connection is closed after the reply.
        NOT_REACHED,
        /// The target's relay runs, but could not open a new stream. The client need not try again.
        PORT_CLOSED
    }

    public Handover {
        TrunkCodec.checkName("source", source);
        TrunkCodec.checkName("target", target);
    }

    /// Makes the cable. Called on the relay's loop, once the channel is registered there.
    void start(Cables cables, Connector connector) {
        if (channel.isActive() && cables.admit(channel)) {
            Consumer<Cable> connect = connector.to(destination, mode, new Replying(connector));
            cables.add(channel, source, target, ListenerSpec.span(destination), connect)
                    .ifPresent(cable -> {
                        cable.recordNotResumable(notResumableReason);
                        cable.connectTarget();
                    });
        }
    }

    private ByteBuf bytes(Outcome outcome) {
        return Unpooled.wrappedBuffer(reply.apply(outcome));
    }

    private final class Replying implements Connector.Listener {
        private final Connector connector;

        Replying(Connector connector) {
            this.connector = connector;
        }

        @Override
        public void joining(Cable cable) {
            Outcome outcome = cable.isStream() ? Outcome.STREAM : Outcome.JOINED;
            var _ = channel.writeAndFlush(bytes(outcome), channel.voidPromise());
            if (cable.isStream()) {
                channel.pipeline().addFirst(connector.endOf(sourcePort));
            }
        }

        @Override
        public void delayed(Cable cable) {
            if (!cable.isOver()) {
                var _ = channel.writeAndFlush(bytes(Outcome.DELAYED), channel.voidPromise());
            }
        }

        @Override
        public void failed(Cable cable, TrunkAnswer why) {
            closeWith(why == TrunkAnswer.ENDED ? Outcome.ENDED : Outcome.NOT_REACHED);
        }

        @Override
        public void refused(Cable cable) {
            closeWith(Outcome.PORT_CLOSED);
        }

        private void closeWith(Outcome outcome) {
            var _ = channel.writeAndFlush(bytes(outcome)).addListener(ChannelFutureListener.CLOSE);
        }
    }
}
