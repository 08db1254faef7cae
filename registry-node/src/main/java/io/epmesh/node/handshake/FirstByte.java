package io.epmesh.node.handshake;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/// Remembers the first byte that a node sends, which shows whether it speaks TLS. Written by the
/// event loop before the result completes.
final class FirstByte extends ChannelInboundHandlerAdapter {
    // Types of TLS records (RFC 8446, section 5.1). In clear text they would start a length that
    // the frame decoder rejects.
    private static final int ALERT = 21;
    private static final int HANDSHAKE = 22;

    private static final int NONE = -1;

    private int value = NONE;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (value == NONE && message instanceof ByteBuf bytes && bytes.isReadable()) {
            value = bytes.getUnsignedByte(bytes.readerIndex());
        }
        context.fireChannelRead(message);
    }

    boolean isMissing() {
        return value == NONE;
    }

    boolean isTls() {
        return value == ALERT || value == HANDSHAKE;
    }
}
