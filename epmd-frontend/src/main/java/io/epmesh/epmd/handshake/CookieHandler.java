package io.epmesh.epmd.handshake;

import io.epmesh.epmd.handshake.HandshakeCodec.Challenge;
import io.epmesh.epmd.handshake.HandshakeResult.Accepts;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Checks a cookie by running the complete Erlang distribution handshake on one connection, and
/// then closes the connection. Owned by the event loop. Receives whole messages without their
/// length prefix.
final class CookieHandler extends SimpleChannelInboundHandler<ByteBuf> {
    /// How long a TLS connection stays open after the handshake. After its last message the node
    /// reads the socket's remote address, and OTP 25 and older log a crash if the TLS connection is
    /// closed by then.
    private static final int LINGER_MILLIS = 200;

    private enum Expecting {
        STATUS,
        CHALLENGE,
        ACK,
        NOTHING
    }

    private final ProbeName ownName;
    private final HandshakeResult.Identified node;
    private final Cookie cookie;
    private final CompletableFuture<HandshakeResult> end;
    private final int ownChallenge = new SecureRandom().nextInt();
    private Expecting expecting = Expecting.STATUS;
    private CookieResult result = CookieResult.UNKNOWN;
    private boolean nameInUse;

    /// @param node the expected node; the cookie's digest is not sent to a node with another name
    /// @param end completed by this handler when [#result] is final, or by the caller at the
    ///   deadline
    CookieHandler(
            ProbeName ownName,
            HandshakeResult.Identified node,
            Cookie cookie,
            CompletableFuture<HandshakeResult> end) {
        this.ownName = ownName;
        this.node = node;
        this.cookie = cookie;
        this.end = end;
    }

    CookieResult result() {
        return result;
    }

    /// Whether the node seems to have another handshake under this name. It says so in its status,
    /// or disconnects without one if it has just said so to a third handshake.
    boolean isNameInUse() {
        return nameInUse;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        nameInUse = true; // until a status says otherwise
        int version = HandshakeCodec.VERSION_WITH_CREATION;
        send(context, out -> HandshakeCodec.writeName(out, ownName.text(), version));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf message) {
        switch (expecting) {
            case STATUS -> {
                String status = HandshakeCodec.readStatus(message);
                nameInUse = ProbeName.meansInUse(status);
                if (status.equals("ok") || status.equals("ok_simultaneous")) {
                    expecting = Expecting.CHALLENGE;
                } else {
                    finish(context, CookieResult.UNKNOWN);
                }
            }
            case CHALLENGE -> reply(context, HandshakeCodec.readChallenge(message));
            case ACK -> {
                byte[] digest = HandshakeCodec.readAck(message);
                if (MessageDigest.isEqual(digest, cookie.digest(ownChallenge))) {
                    linger(context);
                } else {
                    finish(context, CookieResult.REJECTED);
                }
            }
            case NOTHING -> {}
        }
    }

    private void linger(ChannelHandlerContext context) {
        expecting = Expecting.NOTHING;
        result = CookieResult.ACCEPTED;
        Future<?> _ =
                context.executor()
                        .schedule(
                                () -> finish(context, result),
                                node.usesTls() ? LINGER_MILLIS : 0,
                                TimeUnit.MILLISECONDS);
    }

    private void reply(ChannelHandlerContext context, Optional<Challenge> challenge) {
        if (challenge.isEmpty() || !challenge.get().fullName().equals(node.fullName())) {
            finish(context, CookieResult.UNKNOWN);
            return;
        }
        expecting = Expecting.ACK;
        byte[] digest = cookie.digest(challenge.get().number());
        send(context, out -> HandshakeCodec.writeReply(out, ownChallenge, digest));
    }

    private void send(ChannelHandlerContext context, Consumer<ByteBuf> message) {
        ByteBuf out = context.alloc().buffer();
        if (node.usesTls()) {
            out.writeZero(HandshakeCodec.TLS_LENGTH_BYTES - HandshakeCodec.LENGTH_BYTES);
        }
        message.accept(out);
        // Failed writes are reported to exceptionCaught.
        ChannelFuture _ = context.writeAndFlush(out, context.voidPromise());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        finish(context, expecting == Expecting.ACK ? CookieResult.REJECTED : result);
    }

    // An oversized message, a reset or a TLS error: the other side has ended the handshake.
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        channelInactive(context);
    }

    private void finish(ChannelHandlerContext context, CookieResult outcome) {
        if (!end.isDone()) {
            result = outcome;
            end.complete(new Accepts());
        }
        ChannelFuture _ = context.close();
    }
}
