package io.epmesh.relay;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetSocketAddress;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/// Connects waiting cables to their targets, directly or through a tunnel. Owned by the event loop.
final class Connector {
    /// Receives the outcome.
    interface Listener {
        /// The target is connected, and the cable is about to be joined.
        void joining(Cable cable);

        /// The target could not be connected.
        void failed(Cable cable, TunnelAnswer why);
    }

    private final Bootstrap bootstrap;
    private final TunnelClient tunnels;
    private final Gatekeeper keeper;
    private final long deadlineNanos;

    /// @param bootstrap with group, channel and options
    /// @param deadlineNanos how long another relay may take to answer
    Connector(Bootstrap bootstrap, TunnelClient tunnels, Gatekeeper keeper, long deadlineNanos) {
        this.bootstrap = bootstrap;
        this.tunnels = tunnels;
        this.keeper = keeper;
        this.deadlineNanos = deadlineNanos;
    }

    void connect(Cable cable, Place place, Listener listener) {
        switch (place) {
            case Place.Near(var addresses) -> near(cable, addresses.iterator(), listener);
            case Place.Far(InetSocketAddress tunnel) -> far(cable, tunnel, listener);
        }
    }

    private void near(Cable cable, Iterator<InetSocketAddress> addresses, Listener listener) {
        InetSocketAddress address = addresses.next();
        ChannelFuture connecting =
                bootstrap.clone().handler(new ChannelInboundHandlerAdapter()).connect(address);
        connecting.addListener(
                (ChannelFutureListener)
                        future -> {
                            if (future.isSuccess()) {
                                join(
                                        cable,
                                        future.channel(),
                                        listener,
                                        () -> keeper.allowsTls(cable.target(), address));
                            } else if (addresses.hasNext() && !cable.isOver()) {
                                near(cable, addresses, listener);
                            } else {
                                fail(cable, TunnelAnswer.NOT_REACHED, listener);
                            }
                        });
    }

    private void far(Cable cable, InetSocketAddress tunnel, Listener listener) {
        tunnels.call(
                tunnel,
                new TunnelRequest.Join(cable.source(), cable.target()),
                deadlineNanos,
                () -> new Answered(cable, listener),
                () -> fail(cable, TunnelAnswer.NOT_REACHED, listener));
    }

    private static void join(
            Cable cable,
            Channel channel,
            Listener listener,
            Supplier<CompletionStage<Boolean>> allowsTls) {
        if (cable.isOver()) {
            Cable.abort(channel);
            return;
        }
        channel.pipeline().addLast(new CableEnd(cable));
        listener.joining(cable);
        cable.join(channel, allowsTls);
    }

    private static void fail(Cable cable, TunnelAnswer why, Listener listener) {
        if (!cable.isOver()) {
            listener.failed(cable, why);
        }
    }

    /// Reads the other relay's answer.
    private static final class Answered extends ChannelInboundHandlerAdapter {
        private final Cable cable;
        private final Listener listener;

        Answered(Cable cable, Listener listener) {
            this.cable = cable;
            this.listener = listener;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            byte code = bytes.readByte();
            if (code != TunnelAnswer.JOINED.code()) {
                bytes.release();
                var _ = context.close();
                fail(
                        cable,
                        code == TunnelAnswer.NO_SUCH_NODE.code()
                                ? TunnelAnswer.NO_SUCH_NODE
                                : TunnelAnswer.NOT_REACHED,
                        listener);
                return;
            }
            Channel channel = context.channel();
            channel.pipeline().remove(Deadline.class);
            channel.pipeline().addLast(new TunnelFrames());
            // The relay that dials the target decides about TLS.
            join(cable, channel, listener, () -> CompletableFuture.completedFuture(true));
            if (bytes.isReadable()) {
                context.fireChannelRead(bytes); // the target sent data at once
            } else {
                bytes.release();
            }
            channel.pipeline().remove(this);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var _ = context.close();
        }
    }
}
