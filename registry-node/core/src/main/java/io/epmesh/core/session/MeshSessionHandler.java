package io.epmesh.core.session;

import io.epmesh.api.config.Operator;
import io.epmesh.api.session.ErrorCode;
import io.epmesh.api.session.Failure;
import io.epmesh.api.session.Frame;
import io.epmesh.api.session.Rights;
import io.epmesh.base.bytes.MalformedException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/// One session after its hello; owned by the event loop of its channel.
///
/// Backpressure: with [#MAX_IN_FLIGHT] requests open, or while the client does not read its
/// answers, further requests stay undecoded and the channel is not read. TCP then slows the client
/// down.
final class MeshSessionHandler extends ByteToMessageDecoder {
    static final int MAX_IN_FLIGHT = 16;

    private static final System.Logger LOG = System.getLogger(MeshSessionHandler.class.getName());

    final Session session;
    final SessionOutput output;
    private final Handlers handlers;
    private final Operator operator;
    private final HeldRequests held;
    private final Runnable release;

    /// The bytes that have arrived after the last decoded request.
    private int undecoded;

    /// Requests without a complete answer.
    private int inFlight;

    private long requests;
    private boolean ended;

    /// Number of the request being decoded, for its error.
    private long decodingRequest;

    /// @param release stops counting the connection as a session
    MeshSessionHandler(
            Session session,
            SessionOutput output,
            Handlers handlers,
            Operator operator,
            HeldRequests held,
            Runnable release) {
        this.session = session;
        this.output = output;
        this.handlers = handlers;
        this.operator = operator;
        this.held = held;
        this.release = release;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        undecoded = in.readableBytes();
        if (ended) {
            in.skipBytes(in.readableBytes());
            return;
        }
        if (isFull(ctx)) {
            ctx.channel().config().setAutoRead(false);
            return;
        }
        if (in.readableBytes() < Frame.LENGTH_BYTES) {
            return;
        }
        decodingRequest = 0;
        int length = Frame.checkLength(in.getInt(in.readerIndex()), Frame.MAX_REQUEST);
        if (in.readableBytes() < Frame.LENGTH_BYTES + length) {
            return;
        }
        in.skipBytes(Frame.LENGTH_BYTES);
        Frame frame = Frame.decode(in.readSlice(length).nioBuffer());
        undecoded = in.readableBytes();
        decodingRequest = frame.request();
        requests++;
        Optional<Handlers.Entry<?, ?>> entry = handlers.find(frame.type());
        if (entry.isPresent()) {
            dispatch(ctx, frame, entry.get());
        } else {
            String text =
                    "request type: %d (expected: a type of protocol version 1)"
                            .formatted(frame.type());
            output.write(Failure.of(ErrorCode.UNKNOWN_TYPE, text).encode(frame.request()));
        }
        if (!ended) {
            ctx.channel().config().setAutoRead(!isFull(ctx));
        }
    }

    /// Decodes a request, checks the rights, and starts the handler once the data that it needs is
    /// available. A write or a listing waits until this peer has caught up with the others, and a
    /// lookup may wait for a new node's full name. Later requests are served meanwhile.
    private <Q, A> void dispatch(
            ChannelHandlerContext ctx, Frame frame, Handlers.Entry<Q, A> entry) {
        Q request = entry.call.decodeRequest(frame);
        SessionReply<A> reply = new SessionReply<>(entry.call, frame.request(), this, ctx);
        Runnable start =
                () -> {
                    try {
                        entry.handler.accept(request, reply);
                    } catch (IllegalArgumentException e) {
                        reply.fail(ErrorCode.BAD_ARGUMENT, String.valueOf(e.getMessage()));
                    }
                };
        if (session.rights.compareTo(entry.call.rights()) < 0) {
            reply.fail(
                    ErrorCode.NOT_ALLOWED,
                    session.rights == Rights.READER
                            ? "not allowed from another host. Run the command on the peer's host."
                            : operator.refusal());
        } else if (entry.call.needsBarrier().test(request)) {
            held.add(frame, start, () -> ctx.executor().execute(() -> resume(ctx)));
        } else {
            entry.pending
                    .apply(request, session)
                    .ifPresentOrElse(it -> startAfter(ctx, it, start), start);
        }
    }

    private void startAfter(
            ChannelHandlerContext ctx, CompletionStage<Void> pending, Runnable start) {
        Runnable answered = countInFlight(ctx);
        Runnable known =
                () -> {
                    if (!ended && ctx.channel().isOpen()) {
                        start.run();
                    }
                    answered.run();
                };
        var _ = pending.thenRun(() -> ctx.executor().execute(known));
    }

    /// Counts a request as open until the returned task runs.
    Runnable countInFlight(ChannelHandlerContext ctx) {
        inFlight++;
        return () -> {
            inFlight--;
            resume(ctx);
        };
    }

    boolean hasOnlyOneRequest() {
        return requests == 1 && undecoded == 0;
    }

    /// See [SessionReply#detach].
    void detach(ChannelHandlerContext ctx) {
        end();
        ctx.channel().config().setAutoRead(false);
        ctx.pipeline().remove(WriteStallTimeout.class);
        ctx.pipeline().remove(this);
        release.run();
    }

    private boolean isFull(ChannelHandlerContext ctx) {
        return isBusy(ctx) || held.isFull();
    }

    private boolean isBusy(ChannelHandlerContext ctx) {
        return inFlight >= MAX_IN_FLIGHT || !ctx.channel().isWritable();
    }

    /// Starts held requests, decodes buffered ones and resumes reading, if there is room again.
    private void resume(ChannelHandlerContext ctx) {
        try {
            while (!ended && !isBusy(ctx) && held.hasReady()) {
                held.startNext();
            }
            if (!ended && !isFull(ctx) && !ctx.channel().config().isAutoRead()) {
                ctx.channel().config().setAutoRead(true);
                super.channelRead(ctx, Unpooled.EMPTY_BUFFER);
            }
        } catch (Exception e) {
            exceptionCaught(ctx, e);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (ctx.channel().isWritable()) {
            output.schedule();
            // Resume in a later task, because this event may be fired by a write inside `decode`.
            ctx.executor().execute(() -> resume(ctx));
        }
        ctx.fireChannelWritabilityChanged();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        end();
        super.channelInactive(ctx);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable thrown) {
        Throwable cause =
                thrown instanceof DecoderException && thrown.getCause() != null
                        ? thrown.getCause()
                        : thrown;
        if (ended) {
            return;
        }
        end();
        Failure failure;
        if (cause instanceof MalformedException malformed) {
            failure = Failure.of(ErrorCode.MALFORMED, malformed.reason());
        } else if (cause instanceof IOException) {
            LOG.log(Level.DEBUG, "mesh session with {0} failed: {1}", ctx.channel(), cause);
            ChannelFuture _ = ctx.close();
            return;
        } else {
            failure = Answers.bug(cause);
        }
        output.close(decodingRequest, failure);
    }

    private void end() {
        ended = true;
        output.end();
        session.end();
    }
}
