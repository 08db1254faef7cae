package io.epmesh.node.handshake;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;

/// Holds back the alert with which TLS would reject a node's certificate. A node logs an alert, but
/// not a connection that just ends. Goes between the socket and `tls`.
final class AlertFilter extends ChannelOutboundHandlerAdapter {
    private final SslHandler tls;

    AlertFilter(SslHandler tls) {
        this.tls = tls;
    }

    // The alert may be written before the failure is known, but it is flushed after that.
    @Override
    public void flush(ChannelHandlerContext context) {
        if (tls.handshakeFuture().cause() == null) {
            context.flush();
        }
    }
}
