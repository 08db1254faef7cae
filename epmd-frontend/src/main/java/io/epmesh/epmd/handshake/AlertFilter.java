package io.epmesh.epmd.handshake;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;

/// Suppresses the TLS alert that is sent when a node's certificate is rejected. An Erlang node logs
/// an alert, but not a connection that simply closes. In the pipeline, this handler goes between
/// the socket and the [SslHandler].
final class AlertFilter extends ChannelOutboundHandlerAdapter {
    private final SslHandler tls;

    AlertFilter(SslHandler tls) {
        this.tls = tls;
    }

    // Filters flushes, not writes: SslHandler may write the alert before it fails the handshake
    // future, but flushes it only afterwards.
    @Override
    public void flush(ChannelHandlerContext context) {
        if (tls.handshakeFuture().cause() == null) {
            context.flush();
        }
    }
}
