package io.epmesh.addon.relay.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

/// Sends a request to another relay. If that relay speaks the request's version, the reader of the
/// answer replaces this handler. Owned by the event loop.
final class TrunkCall extends ByteToMessageDecoder {
    /// Receives the outcome.
    interface Caller {
        /// The request has been sent, so the handshake of TLS is over.
        void sent();

        /// Called when the answer starts to arrive. Returns the handler that will read the whole
        /// answer.
        ChannelHandler answered();

        /// The remote relay does not support the request's version, only `theirs`. The connection
        /// is closed.
        void versionMismatch(TrunkVersions theirs);

        /// The connection ended before there was an answer.
        void unanswered();
    }

    private static final int VERSIONS_BYTES = 3;

    private final TrunkRequest request;
    private final int version;
    private final Caller caller;
    private boolean over;

    TrunkCall(TrunkRequest request, int version, Caller caller) {
        this.request = request;
        this.version = version;
        this.caller = caller;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        ByteBuf bytes = context.alloc().buffer();
        TrunkCodec.encode(request, version, bytes);
        var _ =
                context.writeAndFlush(bytes)
                        .addListener(written -> {
                            if (written.isSuccess()) {
                                caller.sent();
                            } else {
                                var _ = context.close();
                            }
                        });
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        int code = in.getByte(in.readerIndex());
        if (code != TrunkAnswer.VERSION.code()) {
            over = true;
            context.pipeline().addLast(caller.answered());
            context.pipeline().remove(this);
        } else if (in.readableBytes() >= VERSIONS_BYTES) {
            int at = in.readerIndex();
            TrunkVersions theirs =
                    new TrunkVersions(in.getUnsignedByte(at + 1), in.getUnsignedByte(at + 2));
            over = true;
            in.skipBytes(in.readableBytes());
            var _ = context.close();
            caller.versionMismatch(theirs);
        }
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
        if (!over) {
            over = true;
            caller.unanswered();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        var _ = context.close();
    }
}
