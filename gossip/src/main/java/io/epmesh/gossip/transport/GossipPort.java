package io.epmesh.gossip.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/// Frames between peers over TCP, best effort. Each peer opens one connection to each peer that it
/// sends to. Independent of JGroups. One event loop, `gossip-io`, owns all connections; any thread
/// may send. Handshakes are computed on a separate thread, `gossip-tls`.
///
/// On the wire a connection is a [Hello], then frames `length:4 payload:length`. A frame of length
/// 0 is a goodbye. If a connection ends without one, the peer is probed at once.
public final class GossipPort implements AutoCloseable {
    /// Maximum frame size in bytes.
    static final int MAX_FRAME_BYTES = 1 << 20;

    /// Peers and seeds that this peer is connected to, or recently tried.
    static final int MAX_DESTINATIONS = 4_096;

    private static final int CONNECT_MILLIS = 300;
    private static final long MAX_HANDED_OVER_BYTES = Outbound.MAX_BULK_BYTES;

    /// Unsent bytes that the kernel keeps for a connection: a beat waits behind all of them.
    private static final long UNSENT_BYTES = 128 << 10;

    /// A connection ends after this time without a sign of the other host. One that outlives a
    /// partition carries nothing until TCP tries again, which may take a minute.
    private static final int UNACKNOWLEDGED_MILLIS = 3_000;

    private static final WriteBufferWaterMark WATER_MARK =
            new WriteBufferWaterMark(MAX_FRAME_BYTES / 2, MAX_FRAME_BYTES);

    /// From the first to the second attempt to reopen a connection.
    private static final long REOPEN_MILLIS = 50;

    /// Neighbours are asked far more often; a peer that is silent for this long is not one.
    private static final int IDLE_SECONDS = 30;

    private static final long SHUTDOWN_MILLIS = 1_000;
    private static final int MAX_UNFLUSHED = 256;

    /// Receives frames and events on the event loop. Must not block.
    public interface Listener {
        /// A frame arrived.
        void received(byte[] frame);

        /// A connection that a peer opened has ended without a goodbye.
        void closed(Hello peer);

        /// A connection to an address ended, or could not be opened. The process may be gone or
        /// have given up on this peer, or the network may be broken.
        void unreachable(InetSocketAddress address);

        /// A connection was refused: nothing listens there any more.
        void gone(InetSocketAddress address);

        /// A connection was closed because of what it sent.
        void refused();
    }

    private final MultiThreadIoEventLoopGroup group;
    private final EventLoop loop;
    private final ExecutorService computing;
    private final Hello hello;
    private final Channel server;
    private final Bootstrap connector;
    private final PendingHellos pendingHellos = new PendingHellos(System::nanoTime);
    private final PeerWarnings warnings = new PeerWarnings(System::nanoTime);
    private final Map<InetSocketAddress, Outbound> outbound = new HashMap<>(); // owned by the loop
    private final AtomicLong handedOver = new AtomicLong(); // bytes on their way to the loop
    private final LongAdder dropped = new LongAdder();
    private final ChannelGroup accepted;
    private volatile Listener listener = new Deaf();
    private volatile Optional<Tls> tls;

    private GossipPort(
            MultiThreadIoEventLoopGroup group,
            ExecutorService computing,
            Hello hello,
            InetSocketAddress bind,
            Optional<Tls> tls) {
        this.group = group;
        this.computing = computing;
        this.tls = tls;
        this.loop = group.next();
        this.accepted = new DefaultChannelGroup(loop);
        this.hello = hello;
        boolean epoll = Epoll.isAvailable();
        this.connector =
                new Bootstrap()
                        .group(loop)
                        .channel(epoll ? EpollSocketChannel.class : NioSocketChannel.class)
                        .localAddress(bind.getAddress(), 0)
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                        .option(ChannelOption.TCP_NODELAY, true)
                        .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK);
        if (epoll) {
            connector.option(EpollChannelOption.TCP_NOTSENT_LOWAT, UNSENT_BYTES);
            connector.option(EpollChannelOption.TCP_USER_TIMEOUT, UNACKNOWLEDGED_MILLIS);
        }
        this.server =
                new ServerBootstrap()
                        .group(loop)
                        .channel(
                                epoll
                                        ? EpollServerSocketChannel.class
                                        : NioServerSocketChannel.class)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .option(ChannelOption.AUTO_READ, false)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childHandler(new Accepted())
                        .bind(bind)
                        .syncUninterruptibly()
                        .channel();
    }

    /// Binds the port; connections wait until [#accept].
    ///
    /// @param hello identifies this peer
    /// @param key without one nothing is encrypted or authenticated
    /// @throws Exception if binding failed
    public static GossipPort bind(Hello hello, InetSocketAddress address, Optional<MeshKey> key)
            throws Exception {
        ExecutorService computing = computing();
        Optional<Tls> tls =
                key.isPresent() ? Optional.of(Tls.of(key.get(), computing)) : Optional.empty();
        MultiThreadIoEventLoopGroup group =
                new MultiThreadIoEventLoopGroup(
                        1,
                        new DefaultThreadFactory("gossip-io", true),
                        Epoll.isAvailable()
                                ? EpollIoHandler.newFactory()
                                : NioIoHandler.newFactory());
        try {
            return new GossipPort(group, computing, hello, address, tls);
        } catch (Exception e) {
            computing.shutdown();
            group.shutdownGracefully(0, SHUTDOWN_MILLIS, TimeUnit.MILLISECONDS)
                    .awaitUninterruptibly(SHUTDOWN_MILLIS);
            throw e;
        }
    }

    /// One thread, `gossip-tls`, which only exists while there are handshakes.
    private static ExecutorService computing() {
        ThreadPoolExecutor made =
                new ThreadPoolExecutor(
                        1,
                        1,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        new DefaultThreadFactory("gossip-tls", true));
        made.allowCoreThreadTimeOut(true);
        return made;
    }

    /// The address that it listens on.
    public InetSocketAddress address() {
        return (InetSocketAddress) server.localAddress();
    }

    /// Frames dropped since the start.
    long dropped() {
        return dropped.sum();
    }

    /// Starts to accept connections, and to notify `told`.
    public void accept(Listener told) {
        listener = told;
        server.config().setAutoRead(true);
    }

    /// Switches to another key. Outgoing connections are reopened with it. Incoming ones are closed
    /// if their key is no longer trusted.
    public void use(MeshKey key) throws IOException {
        Tls fresh = Tls.of(key, computing);
        tls = Optional.of(fresh);
        try {
            loop.execute(() -> {
                outbound.values().forEach(Outbound::close);
                outbound.clear();
                accepted.forEach(channel -> {
                    if (!fresh.trusts(channel)) {
                        var _ = channel.close();
                    }
                });
            });
        } catch (RejectedExecutionException _) {
            // closed meanwhile
        }
    }

    /// Sends one frame to each address. Never blocks. What cannot be sent is dropped and counted.
    public void send(Collection<InetSocketAddress> to, byte[] data, int offset, int length) {
        if (length > MAX_FRAME_BYTES
                || handedOver.addAndGet(length) - length > MAX_HANDED_OVER_BYTES) {
            drop(to.size(), length > MAX_FRAME_BYTES ? 0 : length);
            return;
        }
        byte[] frame =
                ByteBuffer.allocate(Integer.BYTES + length)
                        .putInt(length)
                        .put(data, offset, length)
                        .array();
        try {
            loop.execute(() -> {
                handedOver.addAndGet(-length);
                to.forEach(address -> write(address, frame));
            });
        } catch (RejectedExecutionException _) {
            drop(to.size(), length); // closed meanwhile
        }
    }

    /// The peer at an address has sent something. Called on the event loop.
    public void lives(InetSocketAddress address) {
        Outbound known = outbound.get(address);
        if (known != null) {
            known.lives();
        }
    }

    private void drop(int frames, long bytes) {
        handedOver.addAndGet(-bytes);
        dropped.add(frames);
    }

    private void write(InetSocketAddress address, byte[] frame) {
        Outbound known = outbound.get(address);
        if (known == null || known.isExpired()) {
            if (outbound.size() >= MAX_DESTINATIONS) {
                outbound.values().removeIf(Outbound::isExpired);
            }
            if (outbound.size() >= MAX_DESTINATIONS) {
                dropped.increment();
                return;
            }
            known = connect(address);
        }
        if (!known.write(Unpooled.wrappedBuffer(frame))) {
            dropped.increment();
        }
    }

    private Outbound connect(InetSocketAddress address) {
        Outbound fresh = new Outbound(hello, warnings, how -> ended(address, how));
        Outbound before = outbound.put(address, fresh);
        if (before != null) {
            fresh.follows(before);
        }
        fresh.follow(connector.clone().handler(new Opened(fresh)).connect(address));
        return fresh;
    }

    /// Reopens a connection that had worked: if the process is gone, that is refused. A process
    /// that ends may close its port a moment after its connections, hence the second attempt.
    private void ended(InetSocketAddress address, Outbound.End how) {
        switch (how) {
            case REFUSED -> listener.gone(address);
            case UNREACHABLE -> listener.unreachable(address);
            case CLOSED -> {
                listener.unreachable(address);
                Outbound again = connect(address);
                Future<?> _ =
                        loop.schedule(
                                () -> {
                                    if (again.wasUnreachable() && outbound.get(address) == again) {
                                        connect(address);
                                    }
                                },
                                REOPEN_MILLIS,
                                TimeUnit.MILLISECONDS);
            }
        }
    }

    /// Says goodbye to all peers and frees everything, usually within a second.
    @Override
    public void close() {
        listener = new Deaf();
        computing.shutdown();
        server.close().awaitUninterruptibly(SHUTDOWN_MILLIS);
        try {
            // Waited for, since a loop that shuts down closes its connections before it runs tasks.
            loop.submit(() -> outbound.values().forEach(Outbound::close))
                    .awaitUninterruptibly(SHUTDOWN_MILLIS);
        } catch (RejectedExecutionException _) {
            return; // already closed
        }
        // Closed here: a loop that is shut down at the wrong moment leaves its channels open.
        accepted.close().awaitUninterruptibly(SHUTDOWN_MILLIS);
        group.shutdownGracefully(0, SHUTDOWN_MILLIS, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(SHUTDOWN_MILLIS);
    }

    /// The pipeline of an incoming connection.
    private final class Accepted extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel channel) {
            accepted.add(channel);
            channel.pipeline()
                    .addLast(new FirstBytes())
                    .addLast(new HelloDecoder(hello.mesh()))
                    .addLast(
                            new LengthFieldBasedFrameDecoder(
                                    MAX_FRAME_BYTES, 0, Integer.BYTES, 0, Integer.BYTES))
                    .addLast(new IdleStateHandler(2 * IDLE_SECONDS, 0, 0))
                    .addLast(new Inbound(pendingHellos, warnings, listener));
        }
    }

    /// Waits for the first bytes of a connection, then adds TLS and removes itself. So a silent
    /// connection never costs the state of a handshake.
    private final class FirstBytes extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            Channel channel = context.channel();
            pendingHellos.spoke(channel);
            tls.ifPresent(now ->
                    channel.pipeline().addAfter(context.name(), null, now.accepting(channel)));
            context.fireChannelRead(bytes);
            context.pipeline().remove(this);
        }
    }

    /// The pipeline of an outgoing connection.
    private final class Opened extends ChannelInitializer<Channel> {
        private final Outbound outbound;

        Opened(Outbound outbound) {
            this.outbound = outbound;
        }

        @Override
        protected void initChannel(Channel channel) {
            tls.ifPresent(now -> channel.pipeline().addLast(now.opening(channel)));
            channel.pipeline()
                    .addLast(new FlushConsolidationHandler(MAX_UNFLUSHED, true))
                    .addLast(new IdleStateHandler(0, IDLE_SECONDS, 0))
                    .addLast(outbound);
        }
    }

    /// Ignores everything, before the port accepts and after it has closed.
    private static final class Deaf implements Listener {
        @Override
        public void received(byte[] frame) {}

        @Override
        public void closed(Hello peer) {}

        @Override
        public void unreachable(InetSocketAddress address) {}

        @Override
        public void gone(InetSocketAddress address) {}

        @Override
        public void refused() {}
    }
}
