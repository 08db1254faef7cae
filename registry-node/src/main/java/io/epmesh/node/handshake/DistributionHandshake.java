package io.epmesh.node.handshake;

import io.epmesh.node.handshake.HandshakeResult.Accepts;
import io.epmesh.node.handshake.HandshakeResult.Refused;
import io.epmesh.node.handshake.HandshakeResult.Unasked;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Asks Erlang nodes for their full names and creations. It connects to a node's distribution port,
/// greets it as a hidden node, reads both from the challenge, and disconnects. The cookie is only
/// needed after that, and the node logs nothing.
///
/// Two kinds of node do log each greeting (OTP 25): those that use TLS
/// ([HandshakeResult.Encrypted]) and those that admit only some others
/// ([HandshakeResult.NotAllowed]). Greet them only once, then use [#reach].
///
/// Each greeting has its own name: two at once under one name would conflict, and a node logs an
/// error if it is greeted with its own. But a node keeps every name it hears as an atom until it
/// stops. So each instance reuses [#NAME_POOL_SIZE] names with a random prefix, and a node can be
/// asked every few seconds for a year without running out of atoms.
///
/// One thread per instance, `handshake`, owns all connections. Any thread may ask.
public final class DistributionHandshake implements AutoCloseable {
    /// The default deadline for a node: two seconds, from the first packet to the challenge. A node
    /// on the same host needs less than a millisecond.
    public static final Duration DEFAULT_DEADLINE = Duration.ofSeconds(2);

    /// How many names one instance reuses. No node is ever asked so many times at once.
    static final int NAME_POOL_SIZE = 1_024;

    private final EventLoopGroup group =
            new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory("handshake", true), NioIoHandler.newFactory());
    private final Duration deadline;
    private final ChannelFactory<? extends Channel> sockets;
    private final ChannelGroup channels = new DefaultChannelGroup(group.next(), true);
    private final String namePrefix;
    private final AtomicInteger nameCounter = new AtomicInteger();

    /// Starts the thread.
    ///
    /// @param deadline total time for one node, from 1 ms; slower nodes are not identified
    /// @throws IllegalArgumentException if the deadline is shorter
    public DistributionHandshake(Duration deadline) {
        this(deadline, NioSocketChannel::new);
    }

    DistributionHandshake(Duration deadline, ChannelFactory<? extends Channel> sockets) {
        if (deadline.toMillis() < 1) {
            throw new IllegalArgumentException("deadline: " + deadline + " (expected: >= 1 ms)");
        }
        this.deadline = deadline;
        this.sockets = sockets;
        byte[] random = new byte[8];
        new SecureRandom().nextBytes(random);
        this.namePrefix = "epmesh-" + HexFormat.of().formatHex(random);
    }

    /// Asks the node at `address` who it is. Returns at once. The stage completes within the
    /// deadline, on the `handshake` thread, which callbacks must not block. If no socket is
    /// available, it is already complete. It never fails.
    ///
    /// @param address the resolved address of a distribution port
    /// @param highestVersion the node's `HighestVersion` as registered with EPMD; below 6 the
    ///   greeting is that of OTP 22 and older, and the answer has no creation
    /// @return the answer; cancelling it has no effect
    /// @throws IllegalArgumentException if the address is not resolved
    /// @throws RejectedExecutionException after [#close]
    public CompletionStage<HandshakeResult> ask(InetSocketAddress address, int highestVersion) {
        CompletableFuture<HandshakeResult> result = new CompletableFuture<>();
        HandshakeHandler handler = new HandshakeHandler(nextName(), highestVersion, result);
        return connect(
                address,
                result,
                new TlsAlertDetector(result),
                new LengthFieldBasedFrameDecoder(
                        HandshakeCodec.MESSAGE_LIMIT,
                        0,
                        HandshakeCodec.LENGTH_BYTES,
                        0,
                        HandshakeCodec.LENGTH_BYTES),
                handler);
    }

    /// Connects to `address` and disconnects without a greeting, which a node does not log. Use it
    /// after a result that [HandshakeResult#isLogged]. Otherwise like [#ask].
    ///
    /// @param address the resolved address of a distribution port
    /// @return [Accepts] or [Refused]
    /// @throws IllegalArgumentException if the address is not resolved
    /// @throws RejectedExecutionException after [#close]
    public CompletionStage<HandshakeResult> reach(InetSocketAddress address) {
        CompletableFuture<HandshakeResult> result = new CompletableFuture<>();
        return connect(
                address,
                result,
                new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelActive(ChannelHandlerContext context) {
                        result.complete(new Accepts());
                        ChannelFuture _ = context.close();
                    }
                });
    }

    private CompletionStage<HandshakeResult> connect(
            InetSocketAddress address,
            CompletableFuture<HandshakeResult> result,
            ChannelHandler... handlers) {
        if (address.isUnresolved()) {
            throw new IllegalArgumentException("address: " + address + " (expected: resolved)");
        }
        if (group.isShuttingDown()) {
            throw new RejectedExecutionException("handshake with " + address + " after close");
        }
        ChannelFuture connecting = bootstrap(handlers).connect(address);
        if (connecting.cause() instanceof ChannelException noSocket) { // it has no channel
            return CompletableFuture.completedStage(new Unasked(reason(noSocket)));
        }
        Channel channel = connecting.channel();
        connecting.addListener(connected -> {
            if (!connected.isSuccess()) {
                result.complete(new Refused(reason(connected.cause())));
            }
        });
        Future<?> timeout =
                channel.eventLoop()
                        .schedule(
                                () -> timeOut(channel, result),
                                deadline.toMillis(),
                                TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(_ -> timeout.cancel(false));
        return result.minimalCompletionStage();
    }

    private Bootstrap bootstrap(ChannelHandler... handlers) {
        return new Bootstrap()
                .group(group)
                .channelFactory(sockets)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0)
                .handler(
                        new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel channel) {
                                channel.pipeline().addLast(handlers);
                                channels.add(channel);
                            }
                        });
    }

    private void timeOut(Channel channel, CompletableFuture<HandshakeResult> result) {
        result.complete(
                channel.isActive()
                        ? new Accepts()
                        : new Refused("no connection within " + deadline.toMillis() + " ms"));
        Future<?> _ = channel.close();
    }

    private String nextName() {
        return namePrefix
                + "-"
                + Math.floorMod(nameCounter.getAndIncrement(), NAME_POOL_SIZE)
                + "@probe";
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
        // Closed here: a loop that is shut down at the wrong moment leaves its channels open.
        Future<?> _ = channels.close();
        Future<?> _ = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
