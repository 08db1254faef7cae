package io.epmesh.gossip.transport;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Ticker;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLPeerUnverifiedException;

/// TLS 1.3 with one key: both sides prove that they hold a trusted key. Immutable and thread-safe.
///
/// @param key of the mesh
/// @param server for connections that others open
/// @param client for connections that this peer opens
/// @param handshakeExecutor does the expensive part of handshakes, so that a flood of
///   unauthenticated clients does not delay heartbeats on the event loop
record Tls(MeshKey key, SslContext server, SslContext client, Executor handshakeExecutor) {
    static Tls of(MeshKey key, Executor handshakeExecutor) throws IOException {
        return new Tls(key, key.forServer(), key.forClient(), handshakeExecutor);
    }

    /// The handler for an incoming connection. It has no handshake timeout, because [PendingHellos]
    /// enforces the deadline.
    SslHandler accepting(Channel channel) {
        SslHandler handler = server.newHandler(channel.alloc(), handshakeExecutor);
        handler.setHandshakeTimeoutMillis(0);
        return handler;
    }

    /// The handler for an outgoing connection. Its handshake timeout equals that of the accepting
    /// side. With a shorter timeout, a busy host would waste its time on handshakes that are
    /// aborted half done.
    SslHandler opening(Channel channel, AnswerTimeout timeout) {
        SslHandler handler = client.newHandler(channel.alloc(), handshakeExecutor);
        handler.setHandshakeTimeoutMillis(PendingHellos.DEADLINE_MILLIS);
        Ticker clock = channel.eventLoop().ticker();
        long startedAt = clock.nanoTime();
        var _ =
                handler.handshakeFuture()
                        .addListener(done -> {
                            if (done.isSuccess()) {
                                timeout.measured(clock.nanoTime() - startedAt);
                            }
                        });
        return handler;
    }

    /// Whether the other side of a connection has proved a key that is still trusted.
    boolean trusts(Channel channel) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        if (handler == null) {
            return true; // its handshake has not started
        }
        try {
            return handler.engine().getSession().getPeerCertificates()[0]
                            instanceof X509Certificate shown
                    && key.trusts(shown);
        } catch (SSLPeerUnverifiedException e) {
            return true; // nothing proved yet: asked again after the handshake
        }
    }
}
