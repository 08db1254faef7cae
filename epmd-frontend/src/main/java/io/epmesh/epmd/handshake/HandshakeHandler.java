package io.epmesh.epmd.handshake;

import io.epmesh.epmd.handshake.HandshakeResult.Accepts;
import io.epmesh.epmd.handshake.HandshakeResult.Identified;
import io.epmesh.epmd.handshake.HandshakeResult.NotAllowed;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLPeerUnverifiedException;

/// The handshake on one connection: sends `send_name`, reads the status and the challenge, and
/// closes. Owned by the event loop. Receives whole messages without their length.
///
/// Any answer but a challenge or `not_allowed` results in [Accepts], since nothing else is known.
final class HandshakeHandler extends SimpleChannelInboundHandler<ByteBuf> {
    private final ProbeName ownName;
    private final int highestVersion;
    private final Duration grace;
    private final CompletableFuture<HandshakeResult> result;
    private boolean nameSent;
    private boolean statusOk;
    private boolean nameInUse;

    HandshakeHandler(
            ProbeName ownName,
            int highestVersion,
            Duration grace,
            CompletableFuture<HandshakeResult> result) {
        this.ownName = ownName;
        this.highestVersion = highestVersion;
        this.grace = grace;
        this.result = result;
    }

    /// How long to wait for the answer after the deadline; zero until `send_name` has been sent.
    Duration grace() {
        return nameSent ? grace : Duration.ZERO;
    }

    boolean isNameInUse() {
        return nameInUse;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        ByteBuf sendName = context.alloc().buffer();
        if (usesTls(context)) {
            sendName.writeZero(HandshakeCodec.TLS_LENGTH_BYTES - HandshakeCodec.LENGTH_BYTES);
        }
        HandshakeCodec.writeName(sendName, ownName.text(), highestVersion);
        // With TLS, the write ends only after the TLS handshake.
        context.writeAndFlush(sendName)
                .addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE)
                .addListener(write -> nameSent = write.isSuccess());
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf message)
            throws SSLPeerUnverifiedException {
        if (statusOk) {
            Optional<X509Certificate> certificate = certificate(context);
            finish(
                    context,
                    HandshakeCodec.readChallenge(message)
                            .<HandshakeResult>map(seen ->
                                    new Identified(seen.fullName(), seen.creation(), certificate))
                            .orElseGet(Accepts::new));
            return;
        }
        String status = HandshakeCodec.readStatus(message);
        nameInUse = ProbeName.meansInUse(status);
        switch (status) {
            case "ok", "ok_simultaneous" -> statusOk = true;
            case "not_allowed" -> finish(context, new NotAllowed(usesTls(context)));
            default -> finish(context, new Accepts());
        }
    }

    private static boolean usesTls(ChannelHandlerContext context) {
        return context.pipeline().get(SslHandler.class) != null;
    }

    private static Optional<X509Certificate> certificate(ChannelHandlerContext context)
            throws SSLPeerUnverifiedException {
        SslHandler tls = context.pipeline().get(SslHandler.class);
        return tls == null
                ? Optional.empty()
                : Optional.of((X509Certificate) tls.engine().getSession().getPeerCertificates()[0]);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        result.complete(new Accepts());
    }

    // An oversized message, a reset or a TLS error. All are the other side's fault, so nothing is
    // logged.
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        finish(context, new Accepts());
    }

    private void finish(ChannelHandlerContext context, HandshakeResult outcome) {
        result.complete(outcome);
        ChannelFuture _ = context.close();
    }
}
