package io.epmesh.gossip.transport;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.threads.IoThread;
import io.epmesh.gossip.PeerId;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Frames between peers over TCP, best effort. A [Connection] serves both ways, so a peer that can
/// only dial out is reached as well. Independent of JGroups.
///
/// One event loop, `gossip-io`, owns all connections; any thread may send. Handshakes are computed
/// on a separate thread, `gossip-tls`.
public final class GossipPort implements AutoCloseable {
    /// A connection is closed if the other host acknowledges nothing for this time plus four round
    /// trips. A connection that survived a partition would carry nothing until TCP's next
    /// retransmission, which may take a minute.
    public static final Duration UNACKNOWLEDGED = Duration.ofSeconds(3);

    /// The TCP connect timeout, enough for one lost packet and a round trip of 1 s. It is fixed,
    /// since no round trip has been measured before a connection exists.
    private static final int CONNECT_MILLIS = 2_500;

    private static final long SHUTDOWN_MILLIS = 1_000;

    private static final System.Logger LOG = System.getLogger(GossipPort.class.getName());

    /// Receives frames and events on the event loop. Must not block.
    public interface Listener {
        /// The payload of a frame has arrived.
        void received(byte[] frame);

        /// A frame waits for a connection, or was dropped because no dial is allowed yet.
        void connecting(PeerId peer);

        /// A frame cannot reach a peer's host: the host sends no TCP acknowledgements, or cannot be
        /// dialled.
        void unreachable(PeerId peer);

        /// A connection with a peer ended without a goodbye, or could not be opened.
        ///
        /// @param peer may have ended, or the network may be broken
        void disconnected(PeerId peer);

        /// A peer's host refused a connection, and there is no other one with that peer.
        ///
        /// @param peer has probably ended
        void connectionRefused(Destination peer);

        /// A peer answered the hello.
        ///
        /// @param address that this peer dialled
        void answered(InetSocketAddress address);

        /// No peer answered the hello.
        ///
        /// @param address that this peer dialled
        /// @param failure how far the connection got
        void failed(InetSocketAddress address, DialFailure failure);

        /// A large write was sent again and again without an acknowledgement. Reported once for
        /// each connection; a partition causes it too.
        ///
        /// @param host at the other end
        void largePacketsLost(InetAddress host);

        /// Packets of full size were acknowledged.
        ///
        /// @param host at the other end
        void largePacketsArrived(InetAddress host);

        /// A connection was closed because the other side violated the protocol or failed TLS.
        void rejected();

        /// A connection to or from `host` failed, because the host has a different mesh key.
        void otherKey(InetAddress host);

        /// A hello has arrived on a connection to or from `host`, so the keys are accepted.
        void keyAccepted(InetAddress host);
    }

    private final IoThread loop;

    /// Computes TLS handshakes. Its single thread ends when it has been idle for a while.
    private final ExecutorService handshakeExecutor =
            new ThreadPoolExecutor(
                    0,
                    1,
                    Connection.IDLE_SECONDS,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    new DefaultThreadFactory("gossip-tls", true));

    private final Backlog backlog;
    private final Connections connections;
    private final Channel server;

    /// The outcome of each bind of [#alsoListenOn], whose caller owns this map.
    private final Map<InetAddress, ChannelFuture> extraServers = new HashMap<>();

    /// Binds the port. Incoming connections wait in the kernel's backlog until [#accept] is called.
    ///
    /// @param hello identifies this peer
    /// @param address to listen on and to dial from
    /// @param key the mesh key; if empty, nothing is encrypted or authenticated
    /// @param listener receives all frames and events
    /// @param loop the event loop, whose clock drives all timeouts except the kernel's; [#close]
    ///   stops it
    /// @param unacknowledged the kernel's timeout, usually [#UNACKNOWLEDGED]
    /// @throws IOException if binding failed
    public GossipPort(
            Hello hello,
            InetSocketAddress address,
            Optional<MeshKey> key,
            PortCounters counters,
            Listener listener,
            IoThread loop,
            Duration unacknowledged)
            throws IOException {
        this.loop = loop;
        backlog = new Backlog(counters);
        try {
            Optional<Tls> tls =
                    key.isPresent()
                            ? Optional.of(Tls.of(key.get(), handshakeExecutor))
                            : Optional.empty();
            connections =
                    new Connections(
                            hello,
                            tls,
                            connector(address.getAddress()),
                            counters,
                            backlog,
                            unacknowledged,
                            listener);
            server = acceptor().bind(address).syncUninterruptibly().channel();
        } catch (IOException | RuntimeException e) {
            stopThreads();
            throw e;
        }
    }

    private Bootstrap connector(InetAddress source) {
        return loop.tcpClient()
                .localAddress(source, 0)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .option(ChannelOption.TCP_NODELAY, true);
    }

    private ServerBootstrap acceptor() {
        return loop.tcpServer()
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(
                        new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel channel) {
                                connections.accept(channel);
                            }
                        });
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) server.localAddress();
    }

    /// Starts to accept connections.
    public void accept() {
        server.config().setAutoRead(true);
    }

    /// Replaces the further addresses that accept connections at this port. An address that cannot
    /// be bound is logged once, and tried again at each call. Only the thread that closes the port
    /// may call this.
    public void alsoListenOn(List<InetAddress> addresses) {
        extraServers.forEach((old, bind) -> {
            if (!addresses.contains(old)) {
                closeServer(bind);
            }
        });
        extraServers.keySet().retainAll(addresses);
        addresses.stream().filter(it -> !it.equals(address().getAddress())).forEach(this::listenOn);
    }

    private void listenOn(InetAddress extra) {
        ChannelFuture before = extraServers.get(extra);
        if (before != null && before.isSuccess()) {
            return;
        }
        ChannelFuture bind =
                acceptor()
                        .option(ChannelOption.AUTO_READ, true)
                        .bind(extra, address().getPort())
                        .awaitUninterruptibly();
        extraServers.put(extra, bind);
        if (before == null && !bind.isSuccess()) {
            LOG.log(
                    Level.INFO,
                    "gossip: cannot also listen on {0} yet: {1}",
                    Addresses.text(extra),
                    bind.cause().getMessage());
        }
    }

    private static void closeServer(ChannelFuture bind) {
        if (bind.isSuccess()) {
            bind.channel().close().awaitUninterruptibly(SHUTDOWN_MILLIS);
        }
    }

    /// For IPv4 and for IPv6, the first local address at which another peer of the mesh has
    /// connected.
    public List<InetAddress> firstCalledAt() {
        return connections.firstCalledAt();
    }

    /// Switches to another key. Connections whose remote certificate is no longer trusted are
    /// closed. If this peer's own certificate changes, connections are replaced without an
    /// interruption.
    ///
    /// @throws IOException if the key cannot be used
    public void use(MeshKey key) throws IOException {
        Tls fresh = Tls.of(key, handshakeExecutor);
        loop.execute(() -> connections.use(fresh));
    }

    /// Sends a frame to a peer. Never blocks. A frame that cannot be sent is dropped and counted.
    ///
    /// @param frame 1 byte to 1 MiB; must not be changed afterwards
    public void send(Destination to, byte[] frame) {
        handOver(frame, () -> connections.send(to, frame));
    }

    /// Sends a frame like [#send], but never dials.
    public void sendIfConnected(Destination to, byte[] frame) {
        handOver(frame, () -> connections.sendIfConnected(to, frame));
    }

    /// Sends a frame like [#send], but to whichever peer answers at `address`, which must be
    /// resolved.
    public void explore(InetSocketAddress address, byte[] frame) {
        handOver(frame, () -> connections.explore(address, frame));
    }

    /// Notes that the peer that listens at an address has sent a message, which shortens the pause
    /// before the next dial. Call it on the event loop.
    public void heardFrom(InetSocketAddress address) {
        connections.heardFrom(address);
    }

    private void handOver(byte[] frame, Runnable send) {
        try {
            if (backlog.admit(frame)) {
                loop.execute(send);
            }
        } catch (RejectedExecutionException closed) {
            backlog.drop(frame);
        }
    }

    /// Frees everything, usually within a second.
    @Override
    public void close() {
        if (!loop.isShuttingDown()) {
            server.close().awaitUninterruptibly(SHUTDOWN_MILLIS);
            extraServers.values().forEach(GossipPort::closeServer);
            loop.submit(connections::close).awaitUninterruptibly(SHUTDOWN_MILLIS);
            stopThreads();
        }
    }

    private void stopThreads() {
        loop.stop(Duration.ofMillis(SHUTDOWN_MILLIS));
        handshakeExecutor.shutdown();
    }
}
