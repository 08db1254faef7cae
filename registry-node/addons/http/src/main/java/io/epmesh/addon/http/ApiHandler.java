package io.epmesh.addon.http;

import io.epmesh.gossip.UnavailableException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Date;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Handles the requests of one connection. Owned by the channel's event loop. Pipelined requests
/// are queued, so that responses keep their order.
final class ApiHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final System.Logger LOG = System.getLogger(ApiHandler.class.getName());

    /// A client that pipelines more requests is disconnected. Ordinary clients stay far below this.
    private static final int MAX_PIPELINED = 16;

    /// The time allowed for a complete request, from the connect or the end of the last response.
    static final long REQUEST_SECONDS = 30;

    private static final Pattern ABSOLUTE_FORM =
            Pattern.compile("(?i)http://([!-~&&[^/?#]]++)/?+(.*)");

    private final Api api;
    private final EventStreams streams;
    private final AccessPolicy policy;
    private final InetAddress client;
    private final Queue<FullHttpRequest> waiting = new ArrayDeque<>();
    private boolean busy;
    private boolean isPreparingAnswer;

    /// Whether the client has closed its half of the connection, which withdraws no request.
    private boolean hasInputEnded;

    /// Closes the connection unless a complete request arrives first. Null while one is handled.
    private @Nullable ScheduledFuture<?> deadline;

    /// Whether the current request's HTTP version has chunked bodies.
    private boolean supportsChunks;

    /// Whether the sender of the current request could write. The dashboard needs to know.
    private boolean allowsWrites;

    /// The response body in progress, if it is written in parts.
    private @Nullable ChunkedBody body;

    ApiHandler(InetAddress client, Api api, EventStreams streams, AccessPolicy policy) {
        this.client = client;
        this.api = api;
        this.streams = streams;
        this.policy = policy;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        awaitRequest(ctx);
    }

    /// Partial input does not extend the deadline, so a trickle of bytes cannot hold a connection.
    private void awaitRequest(ChannelHandlerContext ctx) {
        deadline =
                ctx.executor()
                        .schedule(
                                () -> {
                                    ChannelFuture _ = ctx.close();
                                },
                                REQUEST_SECONDS,
                                TimeUnit.SECONDS);
    }

    private void cancelDeadline() {
        if (deadline != null) {
            deadline.cancel(false);
            deadline = null;
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest request) {
        cancelDeadline();
        if (waiting.size() >= MAX_PIPELINED) {
            ChannelFuture _ = ctx.close();
            return;
        }
        waiting.add(request.retain());
        next(ctx);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        cancelDeadline();
        waiting.forEach(FullHttpRequest::release);
        waiting.clear();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            hasInputEnded = true;
            if (!busy) {
                ChannelFuture _ = ctx.close();
            }
        }
    }

    /// Whether an allowed request is waiting for its answer. The metrics can take a second.
    boolean isPreparingAnswer() {
        return isPreparingAnswer;
    }

    private void next(ChannelHandlerContext ctx) {
        FullHttpRequest request = busy ? null : waiting.poll();
        if (request != null) {
            busy = true;
            try {
                respond(ctx, request);
            } finally {
                request.release();
            }
        }
    }

    private void respond(ChannelHandlerContext ctx, FullHttpRequest request) {
        if (request.decoderResult().isFailure()) {
            reply(ctx, malformed(request.decoderResult().cause()), false);
            return;
        }
        supportsChunks = request.protocolVersion().equals(HttpVersion.HTTP_1_1);
        int hosts = request.headers().getAll(HttpHeaderNames.HOST).size();
        if (hosts > 1 || (hosts == 0 && supportsChunks)) {
            String text = "Host: %d headers (expected: one)".formatted(hosts);
            reply(ctx, Reply.error(HttpResponseStatus.BAD_REQUEST, text), false);
            return;
        }
        Matcher absolute = ABSOLUTE_FORM.matcher(request.uri());
        if (absolute.matches()) { // its host replaces the header, see RFC 9112, 3.2.2
            request.headers().set(HttpHeaderNames.HOST, absolute.group(1));
            request.setUri("/" + absolute.group(2));
        }
        if (request.content().isReadable() && !Api.takesBody(request.method())) {
            rejectBody(ctx, "none");
            return;
        }
        boolean keepAlive = HttpUtil.isKeepAlive(request);
        // Netty's codec omits the body of an answer to HEAD.
        HttpMethod method =
                request.method().equals(HttpMethod.HEAD) ? HttpMethod.GET : request.method();
        allowsWrites = policy.allowsWrites(client, request);
        Optional<Reply> rejection = policy.rejection(client, request);
        if (rejection.isPresent()) {
            reply(ctx, rejection.get(), keepAlive);
            return;
        }
        if (isStream(request)) {
            stream(ctx, request, keepAlive);
            return;
        }
        isPreparingAnswer = true;
        String body = request.content().toString(StandardCharsets.UTF_8);
        api.respond(client, method, request.uri(), request.headers(), body)
                .whenComplete((reply, failure) ->
                        ctx.executor()
                                .execute(() ->
                                        reply(
                                                ctx,
                                                failure == null ? reply : failed(failure),
                                                keepAlive)));
    }

    private static boolean isStream(FullHttpRequest request) {
        return request.method().equals(HttpMethod.GET)
                && new QueryStringDecoder(request.uri()).rawPath().equals(EventStreams.PATH);
    }

    private void stream(ChannelHandlerContext ctx, FullHttpRequest request, boolean keepAlive) {
        Optional<Reply> rejection;
        try {
            rejection = streams.begin(ctx, request.uri(), request.headers(), this);
        } catch (IllegalArgumentException e) {
            rejection = Optional.of(Reply.badRequest(e));
        }
        if (rejection.isPresent()) {
            reply(ctx, rejection.get(), keepAlive);
        } else if (hasInputEnded) {
            ChannelFuture _ = ctx.channel().close(); // see EventStream#userEventTriggered
        }
    }

    private static Reply malformed(Throwable cause) {
        if (cause instanceof TooLongHttpLineException) {
            return Reply.error(
                    HttpResponseStatus.REQUEST_URI_TOO_LONG,
                    "request line (expected: at most %d bytes)"
                            .formatted(HttpInterface.MAX_LINE_BYTES));
        }
        if (cause instanceof TooLongHttpHeaderException) {
            return Reply.error(
                    HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE,
                    "headers (expected: at most %d bytes)"
                            .formatted(HttpInterface.MAX_HEADER_BYTES));
        }
        return Reply.error(HttpResponseStatus.BAD_REQUEST, "not HTTP/1.1 (expected: a request)");
    }

    private static Reply failed(Throwable failure) {
        return UnavailableException.reason(failure)
                .map(reason -> Reply.error(HttpResponseStatus.SERVICE_UNAVAILABLE, reason))
                .orElseGet(() -> internalError(failure));
    }

    private static Reply internalError(@Nullable Throwable failure) {
        LOG.log(Level.ERROR, "http: a request failed", failure);
        return Reply.error(
                HttpResponseStatus.INTERNAL_SERVER_ERROR, "internal error; see the peer's log");
    }

    private void reply(ChannelHandlerContext ctx, Reply reply, boolean keepAlive) {
        isPreparingAnswer = false;
        switch (reply.content()) {
            case Reply.Content.Whole(ByteBuf bytes) -> {
                FullHttpResponse response =
                        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, reply.status(), bytes);
                response.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, bytes.readableBytes());
                setHeaders(response, reply, keepAlive);
                written(ctx, ctx.writeAndFlush(response), keepAlive);
            }
            case Reply.Content.Parts(ByteBuf first, var rest) -> {
                HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, reply.status());
                // HTTP/1.0 has no chunks, so closing the connection marks the end of the body.
                boolean staysOpen = keepAlive && supportsChunks;
                HttpUtil.setTransferEncodingChunked(head, supportsChunks);
                setHeaders(head, reply, staysOpen);
                ChannelFuture _ = ctx.write(head);
                ChannelFuture _ = ctx.writeAndFlush(new DefaultHttpContent(first));
                body = new ChunkedBody(ctx, rest, last -> written(ctx, last, staysOpen));
                body.schedule();
            }
        }
    }

    private void setHeaders(HttpResponse response, Reply reply, boolean keepAlive) {
        response.headers().set(HttpHeaderNames.DATE, date());
        response.headers().set("X-Content-Type-Options", "nosniff");
        response.headers().set("X-Epmesh-Access", allowsWrites ? "write" : "read");
        reply.headers().forEach((name, value) -> response.headers().set(name, value));
        if (!keepAlive) {
            response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        }
    }

    @SuppressWarnings("JavaUtilDate") // Netty's formatter takes nothing else
    static String date() {
        return DateFormatter.format(new Date());
    }

    /// Closes the connection or takes the next request, once the response's last write completes.
    private void written(ChannelHandlerContext ctx, ChannelFuture last, boolean keepAlive) {
        if (!keepAlive) {
            last.addListener(ChannelFutureListener.CLOSE);
            return;
        }
        last.addListener(result -> {
            if (!result.isSuccess()) {
                ctx.close().addListener(_ -> {});
                return;
            }
            busy = false;
            body = null;
            next(ctx);
            if (!busy && hasInputEnded) {
                ChannelFuture _ = ctx.close();
            } else if (!busy) {
                awaitRequest(ctx);
            }
        });
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (body != null) {
            body.schedule();
        }
        ctx.fireChannelWritabilityChanged();
    }

    void rejectBody(ChannelHandlerContext ctx, String expected) {
        Reply refusal = Reply.error(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, "body", expected);
        reply(ctx, refusal, false);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            LOG.log(Level.DEBUG, "http: connection {0} failed: {1}", ctx.channel(), cause);
            ChannelFuture _ = ctx.close();
        } else {
            reply(ctx, internalError(cause), false);
        }
    }
}
