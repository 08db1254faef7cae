package io.epmesh.epmd.handshake;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/// Remembers the first byte that a node sends, which shows whether it speaks TLS. Written by the
/// event loop before the result completes.
final class FirstByte extends ChannelInboundHandlerAdapter {
    private static final int NONE = -1;

    private int value = NONE;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (value == NONE && message instanceof ByteBuf bytes && bytes.isReadable()) {
            value = bytes.getUnsignedByte(bytes.readerIndex());
        }
        context.fireChannelRead(message);
    }

    boolean isTls() {
        return ClientHello.isAnswer(value);
    }
}
