package io.epmesh.node.handshake;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.CompletableFuture;

/// Detects a node that speaks TLS: it answers the plain handshake with a TLS alert (RFC 8446,
/// section 5.1). In a plain message, the same first byte would mean an excessive length.
final class TlsAlertDetector extends ChannelInboundHandlerAdapter {
    private static final int ALERT = 21;

    private final CompletableFuture<HandshakeResult> result;
    private boolean firstReadDone;

    TlsAlertDetector(CompletableFuture<HandshakeResult> result) {
        this.result = result;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!firstReadDone
                && message instanceof ByteBuf bytes
                && bytes.isReadable()
                && bytes.getByte(bytes.readerIndex()) == ALERT) {
            ReferenceCountUtil.release(message);
            result.complete(new HandshakeResult.Encrypted());
            ChannelFuture _ = context.close();
            return;
        }
        firstReadDone = true;
        context.fireChannelRead(message);
    }
}
