package io.epmesh.epmd.handshake;

import io.epmesh.base.threads.IoThread;
import io.epmesh.epmd.handshake.HandshakeResult.Accepts;
import io.epmesh.epmd.handshake.HandshakeResult.Encrypted;
import io.epmesh.epmd.handshake.HandshakeResult.OutOfSockets;
import io.epmesh.epmd.handshake.HandshakeResult.Refused;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/// Asks Erlang nodes for their full names and creations. It connects to a node's distribution port,
/// sends `send_name` as a hidden node, reads both values from the challenge, and disconnects. The
/// cookie is only needed after that point, and the node logs nothing.
///
/// A node with TLS logs clear text, so TLS is tried first: with this host's node certificate, or
/// otherwise with a bare [ClientHello]. Clear text follows unless the node answers in TLS.
///
/// A node with an allow list logs each attempt. After a result that [HandshakeResult#isLogged], use
/// [#reach] instead of [#ask].
///
/// A handshake runs under a [ProbeName], and is repeated under the next one if that is in use.
///
/// One thread per instance, `handshake`, owns all connections. Thread-safe.
public final class DistributionHandshake implements AutoCloseable {
    /// The default time limit from connecting until the node's challenge arrives. A node on the
    /// same host needs less than a millisecond.
    public static final Duration DEFAULT_DEADLINE = Duration.ofSeconds(2);

    /// The TCP connect timeout. It can be short, because the kernel accepts connections even for a
    /// busy node; waiting longer would only waste time on firewalled ports.
    ///
    /// The handshake's deadline does not abort a pending connect. The deadline may pass while this
    /// process is stalled, and an open port must not be reported as refused then.
    private static final int CONNECT_MILLIS = 2_000;

    /// The arguments of one call of [#ask].
    ///
    /// @param end completes at the deadline, which all attempts share
    private record Question(
            InetSocketAddress address,
            int highestVersion,
            Duration grace,
            CompletableFuture<?> end) {}

    private final IoThread group =
            new IoThread(new DefaultThreadFactory("handshake", true), IoThread.Poller.NIO);
    private final Duration deadline;
    private final Supplier<Optional<SslContext>> tls;
    private final ChannelFactory<? extends Channel> sockets;
    private final Function<Duration, CompletableFuture<?>> sleep;
    private final ChannelGroup channels = new DefaultChannelGroup(group.next(), true);

    /// @param deadline the total time for one node, at least 1 ms; slower nodes are not identified
    /// @param tls supplies the current context for nodes with TLS, if there is one
    /// @throws IllegalArgumentException if the deadline is shorter
    public DistributionHandshake(Duration deadline, Supplier<Optional<SslContext>> tls) {
        this(deadline, tls, NioSocketChannel::new, DistributionHandshake::sleep);
    }

    /// @param sleep returns a future that completes after the given duration; tests replace it
    DistributionHandshake(
            Duration deadline,
            Supplier<Optional<SslContext>> tls,
            ChannelFactory<? extends Channel> sockets,
            Function<Duration, CompletableFuture<?>> sleep) {
        if (deadline.toMillis() < 1) {
            throw new IllegalArgumentException("deadline: " + deadline + " (expected: >= 1 ms)");
        }
        this.deadline = deadline;
        this.tls = tls;
        this.sockets = sockets;
        this.sleep = sleep;
    }

    /// Identifies the node at a distribution port, without blocking. The stage completes by the
    /// deadline, or when an attempt to connect has ended. It does so on the `handshake` thread,
    /// which callbacks must not block. If no socket is available, it is already complete. It never
    /// fails, and cancelling it has no effect.
    ///
    /// @param highestVersion the node's `HighestVersion` as registered with EPMD; below 6 the
    ///   handshake is that of OTP 22 and older, and the result has no creation
    /// @throws IllegalArgumentException if the address is not resolved
    /// @throws RejectedExecutionException after [#close]
    public CompletionStage<HandshakeResult> ask(InetSocketAddress address, int highestVersion) {
        return ask(address, highestVersion, Duration.ZERO);
    }

    /// Like [#ask(InetSocketAddress,int)], but waits longer once `send_name` has been sent. A node
    /// with an allow list logs that message, so a caller that gives up before the refusal and
    /// retries would make the node log twice.
    ///
    /// @param grace how long to wait for the answer after the deadline
    public CompletionStage<HandshakeResult> ask(
            InetSocketAddress address, int highestVersion, Duration grace) {
        Question question = new Question(address, highestVersion, grace, begin(address));
        return askInTls(question, ProbeName.FOR_IDENTITY);
    }

    private CompletionStage<HandshakeResult> askInTls(Question question, ProbeName name) {
        CompletableFuture<HandshakeResult> result = new CompletableFuture<>();
        FirstByte answer = new FirstByte();
        HandshakeHandler probe =
                new HandshakeHandler(name, question.highestVersion(), question.grace(), result);
        ChannelHandler[] handlers = tlsHandlers(answer, probe, result);
        return connect(question.address(), question.end(), result, handlers)
                .thenCompose(outcome -> {
                    if (!(outcome instanceof Accepts) || isOver(question.end())) {
                        return CompletableFuture.completedStage(outcome);
                    }
                    if (probe.isNameInUse()) {
                        return underNextName(name, outcome, it -> askInTls(question, it));
                    }
                    return answer.isTls()
                            ? CompletableFuture.completedStage(new Encrypted())
                            : askInClearText(question, name);
                });
    }

    /// Returns the handlers for the TLS attempt. With a client certificate, they run the handshake
    /// and read the node's name. Without a certificate, they only send a [ClientHello] to detect
    /// whether the node speaks TLS.
    private ChannelHandler[] tlsHandlers(
            FirstByte answer, HandshakeHandler probe, CompletableFuture<HandshakeResult> result) {
        Optional<SslContext> context = tls.get();
        if (context.isEmpty()) {
            return new ChannelHandler[] {answer, new ClientHelloHandler(result)};
        }
        SslHandler encryption = context.get().newHandler(ByteBufAllocator.DEFAULT);
        return new ChannelHandler[] {
            answer,
            new AlertFilter(encryption),
            encryption,
            frames(HandshakeCodec.TLS_LENGTH_BYTES),
            probe
        };
    }

    private CompletionStage<HandshakeResult> askInClearText(Question question, ProbeName name) {
        CompletableFuture<HandshakeResult> result = new CompletableFuture<>();
        FirstByte answer = new FirstByte();
        HandshakeHandler probe =
                new HandshakeHandler(name, question.highestVersion(), question.grace(), result);
        ChannelHandler[] handlers = {answer, frames(HandshakeCodec.LENGTH_BYTES), probe};
        return connect(question.address(), question.end(), result, handlers)
                .thenCompose(outcome ->
                        probe.isNameInUse() && !isOver(question.end())
                                ? underNextName(name, outcome, it -> askInClearText(question, it))
                                : CompletableFuture.completedStage(
                                        answer.isTls() ? new Encrypted() : outcome));
    }

    /// Repeats a handshake whose name was in use.
    ///
    /// @param outcome the result if no name is left
    private static <T> CompletionStage<T> underNextName(
            ProbeName used, T outcome, Function<ProbeName, CompletionStage<T>> handshake) {
        return used.next().map(handshake).orElse(CompletableFuture.completedStage(outcome));
    }

    private boolean isOver(CompletableFuture<?> end) {
        return end.isDone() || group.isShuttingDown();
    }

    /// Checks whether a node has a cookie. Threads and exceptions are as for [#ask].
    ///
    /// A node proves its cookie only in the last message of the handshake, and then counts the
    /// other side as connected. So a hidden node is connected for a moment, which only monitors of
    /// hidden nodes see. A node logs a wrong cookie as "Invalid challenge reply".
    ///
    /// @param node what [#ask] has found at the address
    public CompletionStage<CookieResult> checkCookie(
            InetSocketAddress address, HandshakeResult.Identified node, Cookie cookie) {
        if (cookie.needsTls() && !node.usesTls()) {
            return CompletableFuture.completedFuture(CookieResult.WITHHELD);
        }
        return checkCookie(address, node, cookie, begin(address), ProbeName.FOR_COOKIE);
    }

    private CompletionStage<CookieResult> checkCookie(
            InetSocketAddress address,
            HandshakeResult.Identified node,
            Cookie cookie,
            CompletableFuture<?> end,
            ProbeName name) {
        CompletableFuture<HandshakeResult> done = new CompletableFuture<>();
        // Connecting under a probe's name tests the node's default cookie, rather than a cookie
        // that is set for a specific remote node.
        CookieHandler handler = new CookieHandler(name, node, cookie, done);
        ChannelHandler[] handlers =
                node.usesTls()
                        ? new ChannelHandler[] {
                            tls.get().orElseThrow().newHandler(ByteBufAllocator.DEFAULT),
                            frames(HandshakeCodec.TLS_LENGTH_BYTES),
                            handler
                        }
                        : new ChannelHandler[] {frames(HandshakeCodec.LENGTH_BYTES), handler};
        return connect(address, end, done, handlers)
                .thenCompose(_ ->
                        handler.isNameInUse() && !isOver(end)
                                ? underNextName(
                                        name,
                                        handler.result(),
                                        it -> checkCookie(address, node, cookie, end, it))
                                : CompletableFuture.completedStage(handler.result()));
    }

    private static ChannelHandler frames(int lengthBytes) {
        return new LengthFieldBasedFrameDecoder(
                HandshakeCodec.MESSAGE_LIMIT, 0, lengthBytes, 0, lengthBytes);
    }

    /// Connects and disconnects without sending anything, which a node does not log. Use it after a
    /// result that [HandshakeResult#isLogged]. Threads and exceptions are as for [#ask].
    ///
    /// @return [Accepts], [Refused] or [OutOfSockets]
    public CompletionStage<HandshakeResult> reach(InetSocketAddress address) {
        CompletableFuture<HandshakeResult> result = new CompletableFuture<>();
        return connect(
                address,
                begin(address),
                result,
                new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelActive(ChannelHandlerContext context) {
                        result.complete(new Accepts());
                        ChannelFuture _ = context.close();
                    }
                });
    }

    /// Like [#reach], but waits until the node closes its side too. A running node does so at once;
    /// for a suspended node, the stage completes only at the deadline.
    public CompletionStage<HandshakeResult> knock(InetSocketAddress address) {
        CompletableFuture<HandshakeResult> result = new CompletableFuture<>();
        return connect(address, begin(address), result, new KnockHandler(result));
    }

    /// {@return how long a handshake waits for a node that does not answer}
    public Duration deadline() {
        return deadline;
    }

    /// Checks a request, and returns a future that completes at its deadline.
    private CompletableFuture<?> begin(InetSocketAddress address) {
        if (address.isUnresolved()) {
            throw new IllegalArgumentException("address: " + address + " (expected: resolved)");
        }
        if (group.isShuttingDown()) {
            throw new RejectedExecutionException("handshake with " + address + " after close");
        }
        return sleep.apply(deadline);
    }

    private static CompletableFuture<?> sleep(Duration time) {
        return new CompletableFuture<>()
                .completeOnTimeout(true, time.toNanos(), TimeUnit.NANOSECONDS);
    }

    private CompletionStage<HandshakeResult> connect(
            InetSocketAddress address,
            CompletableFuture<?> end,
            CompletableFuture<HandshakeResult> result,
            ChannelHandler... handlers) {
        ChannelFuture connecting = bootstrap(handlers).connect(address);
        if (connecting.cause() instanceof ChannelException noSocket) { // no channel was created
            return CompletableFuture.completedStage(new OutOfSockets(reason(noSocket)));
        }
        Channel channel = connecting.channel();
        connecting.addListener(connected -> {
            if (connected.cause() instanceof ConnectTimeoutException) {
                result.complete(new Refused("no connection within " + CONNECT_MILLIS + " ms"));
            } else if (!connected.isSuccess()) {
                result.complete(new Refused(reason(connected.cause())));
            } else {
                unlessClosed(channel, end, () -> atDeadline(channel, result));
            }
        });
        return result.minimalCompletionStage();
    }

    private Bootstrap bootstrap(ChannelHandler... handlers) {
        return new Bootstrap()
                .group(group)
                .channelFactory(sockets)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .handler(
                        new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel channel) {
                                channel.pipeline().addLast(handlers);
                                channels.add(channel);
                            }
                        });
    }

    private static void unlessClosed(Channel channel, CompletableFuture<?> due, Runnable task) {
        var timer = due.thenRunAsync(task, channel.eventLoop());
        channel.closeFuture().addListener(_ -> timer.cancel(false));
    }

    private void atDeadline(Channel channel, CompletableFuture<HandshakeResult> result) {
        HandshakeHandler probe = channel.pipeline().get(HandshakeHandler.class);
        if (probe == null || probe.grace().isZero()) {
            timeOut(channel, result);
        } else {
            unlessClosed(channel, sleep.apply(probe.grace()), () -> timeOut(channel, result));
        }
    }

    private static void timeOut(Channel channel, CompletableFuture<HandshakeResult> result) {
        result.complete(new Accepts());
        Future<?> _ = channel.close();
    }

    private static String reason(Throwable thrown) {
        Throwable cause = thrown.getCause() == null ? thrown : thrown.getCause();
        String message = cause.getMessage();
        return message == null ? cause.getClass().getSimpleName() : message;
    }

    /// Stops the thread and all its connections, which end as if the node had disconnected. Returns
    /// at once. A second call does nothing.
    @Override
    public void close() {
        // Close the channels first: a shutdown that races with them can leave them open.
        Future<?> _ = channels.close();
        Future<?> _ = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
