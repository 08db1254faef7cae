package io.epmesh.addon.http;

import io.epmesh.addon.relay.api.Rules;
import io.epmesh.base.threads.IoThread;
import io.epmesh.core.mesh.Mesh;
import io.epmesh.core.session.MeshSessions;
import io.epmesh.core.session.WriteStallTimeout;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpServerCodec;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.spi.SelectorProvider;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// The HTTP server of one port. One thread, `http` or `metrics`, owns all of its connections.
public final class HttpInterface implements AutoCloseable {
    static final int MAX_LINE_BYTES = 4_096;
    static final int MAX_HEADER_BYTES = 8_192;

    /// Large enough for a request to `/api/v1/cables/cut` that lists a thousand nodes.
    static final int MAX_BODY_BYTES = 65_536;

    static final int MAX_CONNECTIONS = 64;

    private static final long CLOSE_MILLIS = 2_000;
    private static final long REVIEW_SECONDS = 2;

    private final Api api;
    private final EventStreams streams;
    private final AccessPolicy policy;
    private final IoThread group;
    private final ChannelGroup accepted;
    private final Channel listener;

    /// Starts the server.
    ///
    /// @param address where to listen; port 0 takes any free one
    /// @throws IOException if the address cannot be bound
    HttpInterface(
            InetSocketAddress address,
            Mesh mesh,
            Rules rules,
            AccessPolicy policy,
            Monitoring monitoring)
            throws IOException {
        this.api = new Api(mesh, rules, monitoring);
        this.streams = new EventStreams(mesh);
        this.policy = policy;
        // Without the family, Java would open 0.0.0.0 for IPv6 too.
        SocketProtocolFamily family =
                address.getAddress() instanceof Inet4Address
                        ? SocketProtocolFamily.INET
                        : SocketProtocolFamily.INET6;
        ChannelFactory<NioServerSocketChannel> channels =
                () -> new NioServerSocketChannel(SelectorProvider.provider(), family);
        group =
                new IoThread(
                        Thread.ofPlatform().name(policy.key()).daemon().factory(),
                        IoThread.Poller.NIO);
        accepted = new DefaultChannelGroup(group.next(), true);
        ChannelFuture bound =
                new ServerBootstrap()
                        .group(group)
                        .channelFactory(channels)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                        .childOption(ChannelOption.SO_SNDBUF, MeshSessions.SEND_BUFFER)
                        .childHandler(new Connections())
                        .bind(address)
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            group.stop(Duration.ofMillis(CLOSE_MILLIS));
            throw new IOException(
                    "%s: cannot listen on %s:%d: %s (expected: a free port, or %1$s = off)"
                            .formatted(
                                    policy.key(),
                                    address.getAddress().getHostAddress(),
                                    address.getPort(),
                                    bound.cause() == null ? "?" : bound.cause().getMessage()),
                    bound.cause());
        }
        listener = bound.channel();
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) listener.localAddress();
    }

    @Override
    public void close() {
        listener.close().awaitUninterruptibly(CLOSE_MILLIS);
        accepted.close().awaitUninterruptibly(CLOSE_MILLIS);
        group.stop(Duration.ofMillis(CLOSE_MILLIS));
    }

    /// Sets up connections, up to the limit. Owned by the port's thread.
    private final class Connections extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel channel) {
            if (!(channel.remoteAddress() instanceof InetSocketAddress client)
                    || accepted.size() >= MAX_CONNECTIONS
                    || !policy.hasRoomFor(
                            client.getAddress(), accepted.stream().flatMap(Connections::source))) {
                ChannelFuture _ = channel.close();
                return;
            }
            accepted.add(channel);
            ApiHandler handler = new ApiHandler(client.getAddress(), api, streams, policy);
            closeWhenNotAdmitted(channel, client.getAddress(), handler);
            channel.pipeline()
                    .addLast(new WriteStallTimeout())
                    .addLast(
                            new HttpServerCodec(
                                    new HttpDecoderConfig()
                                            .setMaxInitialLineLength(MAX_LINE_BYTES)
                                            .setMaxHeaderSize(MAX_HEADER_BYTES)))
                    .addLast(new BoundedBody(handler), handler);
        }

        /// Periodically checks that the client still has access, and closes the connection if not.
        /// Otherwise an event stream would continue after `epmesh forget` has removed the client's
        /// host.
        private void closeWhenNotAdmitted(Channel channel, InetAddress client, ApiHandler handler) {
            Runnable review =
                    () -> {
                        if (!policy.admits(client) && !handler.isPreparingAnswer()) {
                            ChannelFuture _ = channel.close();
                        }
                    };
            var reviews =
                    channel.eventLoop()
                            .scheduleWithFixedDelay(
                                    review, REVIEW_SECONDS, REVIEW_SECONDS, TimeUnit.SECONDS);
            channel.closeFuture().addListener(_ -> reviews.cancel(false));
        }

        private static Stream<InetAddress> source(Channel channel) {
            return channel.remoteAddress() instanceof InetSocketAddress remote
                    ? Stream.of(remote.getAddress())
                    : Stream.empty();
        }
    }

    /// Aggregates requests, and rejects those whose body is too long.
    private static final class BoundedBody extends HttpObjectAggregator {
        private final ApiHandler handler;

        BoundedBody(ApiHandler handler) {
            super(MAX_BODY_BYTES);
            this.handler = handler;
        }

        @Override
        protected void handleOversizedMessage(ChannelHandlerContext ctx, HttpMessage oversized) {
            boolean takesBody =
                    oversized instanceof HttpRequest request && Api.takesBody(request.method());
            handler.rejectBody(
                    ctx, takesBody ? "at most %d bytes".formatted(MAX_BODY_BYTES) : "none");
        }
    }
}
