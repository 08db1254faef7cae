package io.epmesh.epmd.requests;

import io.epmesh.epmd.admission.RequestCounters;
import io.epmesh.epmd.protocol.EpmdResponse;
import io.epmesh.epmd.protocol.ResponseCodec;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Writes the last reply of a connection, then closes it. One for each connection.
///
/// Closing a socket with unread bytes sends a reset, which may overtake the reply. So if the client
/// sent more than its request, only our side is shut down, and what arrives is discarded until the
/// client closes or a short time has passed.
final class FinalReply extends ChannelInboundHandlerAdapter implements ChannelFutureListener {
    private static final long LINGER_SECONDS = 1;

    private boolean surplus;

    private FinalReply() {}

    /// Sends the encoded response and then closes the connection. Replaces the caller's handler and
    /// removes the frame decoder.
    static ChannelFuture send(
            ChannelHandlerContext caller, ByteBuf bytes, RequestCounters counters) {
        FinalReply reply = new FinalReply();
        Channel channel = caller.channel();
        channel.pipeline().replace(caller.handler(), null, reply);
        Pipelines.removeFrameDecoder(channel.pipeline());
        counters.count(RequestCounters.Event.REPLY);
        return channel.writeAndFlush(bytes).addListener(reply);
    }

    static ByteBuf encode(ChannelHandlerContext caller, EpmdResponse response) {
        ByteBuf bytes = caller.alloc().ioBuffer();
        ResponseCodec.encode(response, bytes);
        return bytes;
    }

    @Override
    public void operationComplete(ChannelFuture written) {
        Channel channel = written.channel();
        if (written.isSuccess() && surplus && channel instanceof DuplexChannel duplex) {
            ChannelFuture _ = duplex.shutdownOutput();
            Future<?> _ =
                    channel.eventLoop()
                            .schedule(() -> end(channel), LINGER_SECONDS, TimeUnit.SECONDS);
        } else {
            end(channel);
        }
    }

    private static void end(Channel channel) {
        ChannelFuture _ = channel.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        surplus = true;
        ReferenceCountUtil.release(message);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        // Close on the client's FIN only while discarding surplus bytes. Otherwise the client has
        // merely half-closed, and may still be waiting for the reply.
        if (event instanceof ChannelInputShutdownEvent && surplus) {
            ChannelFuture _ = ctx.close();
        }
    }
}
