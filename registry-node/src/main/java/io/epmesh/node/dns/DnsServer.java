package io.epmesh.node.dns;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// The DNS port, UDP and TCP. One thread, named `dns`, owns its channels.
final class DnsServer implements AutoCloseable {
    static final int MAX_CONNECTIONS = 64;

    private static final int IDLE_SECONDS = 10;
    private static final long CLOSE_MILLIS = 2_000;
    private static final int DATAGRAMS_PER_READ = 16;

    /// A port that is free for TCP may be taken for UDP.
    private static final int FREE_PORT_ATTEMPTS = 8;

    private final boolean epoll = Epoll.isAvailable();
    private final EventLoopGroup group =
            new MultiThreadIoEventLoopGroup(
                    1,
                    new DefaultThreadFactory("dns", true),
                    epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    private final ChannelGroup listeners = new DefaultChannelGroup(group.next());
    private final ChannelGroup accepted = new DefaultChannelGroup(group.next(), true);
    private final QueryHandler handler;
    private final InetSocketAddress address;

    /// Opens the port.
    ///
    /// @param requested port 0 takes any free one
    /// @param responder called once, for the first query
    DnsServer(InetSocketAddress requested, Supplier<Responder> responder) throws IOException {
        handler = new QueryHandler(responder);
        address = bind(requested);
    }

    private InetSocketAddress bind(InetSocketAddress requested) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                InetSocketAddress bound = listen(tcp().bind(requested));
                return listen(udp().bind(bound));
            } catch (IOException e) {
                if (requested.getPort() != 0 || attempt == FREE_PORT_ATTEMPTS) {
                    close();
                    throw e;
                }
                listeners.close().awaitUninterruptibly(CLOSE_MILLIS);
            }
        }
    }

    private InetSocketAddress listen(ChannelFuture binding) throws IOException {
        if (!binding.awaitUninterruptibly().isSuccess()) {
            throw new IOException(binding.cause().getMessage(), binding.cause());
        }
        listeners.add(binding.channel());
        return (InetSocketAddress) binding.channel().localAddress();
    }

    private Bootstrap udp() {
        int datagramBytes =
                DnsCodec.MAX_QUERY_BYTES + 1; // the extra byte shows that a datagram is too long
        Bootstrap udp =
                new Bootstrap()
                        .group(group)
                        .handler(handler)
                        .option(
                                ChannelOption.RECVBUF_ALLOCATOR,
                                new FixedRecvByteBufAllocator(datagramBytes * DATAGRAMS_PER_READ));
        return epoll
                ? udp.channel(EpollDatagramChannel.class)
                        .option(EpollChannelOption.MAX_DATAGRAM_PAYLOAD_SIZE, datagramBytes)
                : udp.channel(NioDatagramChannel.class);
    }

    private ServerBootstrap tcp() {
        return new ServerBootstrap()
                .group(group)
                .channel(epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childHandler(new Connections());
    }

    InetSocketAddress address() {
        return address;
    }

    DnsStatistics statistics() {
        return handler.statistics();
    }

    @Override
    public void close() {
        // Close the channels first: an event loop that shuts down can leave them open.
        listeners.close().awaitUninterruptibly(CLOSE_MILLIS);
        accepted.close().awaitUninterruptibly(CLOSE_MILLIS);
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(CLOSE_MILLIS);
    }

    /// Sets up connections, up to the limit. Each message follows its length in 16 bits.
    private final class Connections extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel channel) {
            if (accepted.size() >= MAX_CONNECTIONS) {
                var _ = channel.close();
                return;
            }
            accepted.add(channel);
            channel.pipeline()
                    .addLast(
                            new LengthFieldBasedFrameDecoder(
                                    Short.BYTES + DnsCodec.MAX_QUERY_BYTES,
                                    0,
                                    Short.BYTES,
                                    0,
                                    Short.BYTES),
                            new ReadTimeoutHandler(IDLE_SECONDS),
                            new LengthFieldPrepender(Short.BYTES),
                            handler);
        }
    }
}
