package io.epmesh.addon.dns;

import io.epmesh.base.threads.IoThread;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.Supplier;

/// The DNS port, UDP and TCP. One thread, named `dns`, owns its channels.
final class DnsServer implements AutoCloseable {
    static final int MAX_CONNECTIONS = 64;

    private static final int IDLE_SECONDS = 10;
    private static final long CLOSE_MILLIS = 2_000;
    private static final int DATAGRAMS_PER_READ = 16;

    /// How often binding is tried for port 0. The port that the system picks for TCP may be in use
    /// for UDP.
    private static final int FREE_PORT_ATTEMPTS = 8;

    private final IoThread group = new IoThread("dns");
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
        // The extra byte shows that a datagram is too long.
        int datagramBytes = DnsCodec.MAX_QUERY_BYTES + 1;
        Bootstrap udp =
                group.udp()
                        .handler(handler)
                        .option(
                                ChannelOption.RECVBUF_ALLOCATOR,
                                new FixedRecvByteBufAllocator(datagramBytes * DATAGRAMS_PER_READ));
        return group.isEpoll()
                ? udp.option(EpollChannelOption.MAX_DATAGRAM_PAYLOAD_SIZE, datagramBytes)
                : udp;
    }

    private ServerBootstrap tcp() {
        return group.tcpServer()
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
        listeners.close().awaitUninterruptibly(CLOSE_MILLIS);
        accepted.close().awaitUninterruptibly(CLOSE_MILLIS);
        group.stop(Duration.ofMillis(CLOSE_MILLIS));
    }

    /// Sets up TCP connections, and closes those beyond the limit. Each message has a 16-bit length
    /// prefix.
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
