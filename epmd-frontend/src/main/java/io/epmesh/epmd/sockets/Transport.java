package io.epmesh.epmd.sockets;

import io.epmesh.base.system.SocketError;
import io.epmesh.base.threads.IoThread;
import io.epmesh.base.threads.IoThread.Poller;
import io.epmesh.epmd.sockets.ListenPlan.Family;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.unix.Errors.NativeIoException;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.net.BindException;
import java.nio.channels.spi.SelectorProvider;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The Netty transport of the EPMD port: epoll on Linux, NIO elsewhere. Creates the listeners, and
/// holds the socket operations that differ between the two.
public enum Transport {
    EPOLL(Poller.EPOLL),
    NIO(Poller.NIO);

    /// Linux's SOL_SOCKET and SO_ACCEPTCONN: 1 on a socket that listens.
    private static final IntegerUnixChannelOption SO_ACCEPTCONN =
            new IntegerUnixChannelOption("SO_ACCEPTCONN", 1, 30);

    /// Linux's IPPROTO_IPV6 and IPV6_V6ONLY.
    private static final IntegerUnixChannelOption IPV6_V6ONLY =
            new IntegerUnixChannelOption("IPV6_V6ONLY", 41, 26);

    /// Linux's number for the TCP state ESTABLISHED. An accepted connection in any other state is
    /// closing.
    private static final int TCP_ESTABLISHED = 1;

    private static final int LINUX_EADDRINUSE = -98;

    private static final int PROBE_AFTER_SECONDS = 15;
    private static final int PROBE_EVERY_SECONDS = 5;
    private static final int PROBES = 3;
    private static final int SILENT_SECONDS = PROBE_AFTER_SECONDS + PROBES * PROBE_EVERY_SECONDS;

    private final Poller poller;

    Transport(Poller poller) {
        this.poller = poller;
    }

    public static Transport best() {
        return Poller.best() == Poller.EPOLL ? EPOLL : NIO;
    }

    /// Creates the event loop thread `epmd`. It is not a daemon thread, so it keeps the JVM alive.
    public IoThread newThread() {
        return new IoThread(task -> new FastThreadLocalThread(task, "epmd"), poller);
    }

    /// A new, unbound listener.
    public ServerChannel listener(Family family) {
        if (this == NIO) {
            return family == Family.IPV4
                    ? new NioServerSocketChannel(
                            SelectorProvider.provider(), SocketProtocolFamily.INET)
                    : new NioServerSocketChannel();
        }
        if (family == Family.IPV4) {
            return new EpollServerSocketChannel(SocketProtocolFamily.INET);
        }
        EpollServerSocketChannel channel = new EpollServerSocketChannel();
        if (family == Family.IPV6) {
            channel.config().setOption(IPV6_V6ONLY, 1);
        }
        return channel;
    }

    /// Whether a listener can be restricted to IPv6 with `IPV6_V6ONLY`, which the JDK lacks.
    public boolean supportsIpv6Only() {
        return this == EPOLL;
    }

    /// A listener for an inherited socket. Returns empty if the descriptor is not a listening TCP
    /// socket, or if this transport cannot use descriptors.
    public Optional<ServerChannel> inherited(int descriptor) {
        if (this == NIO) {
            // The JDK cannot create a channel from an arbitrary file descriptor.
            return Optional.empty();
        }
        try {
            EpollServerSocketChannel channel = new EpollServerSocketChannel(descriptor);
            boolean listens =
                    channel.localAddress() != null
                            && Objects.equals(channel.config().getOption(SO_ACCEPTCONN), 1);
            return listens && DescriptorFlags.prepareForEventLoop(descriptor)
                    ? Optional.of(channel)
                    : Optional.empty();
        } catch (ChannelException notASocket) {
            return Optional.empty();
        }
    }

    /// Turns on TCP keep-alive. With epoll, the connection is closed about 30 seconds after the
    /// remote host has stopped responding.
    public static void enableKeepAlive(Channel channel) {
        channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
        // With NIO, the system's default keep-alive times apply.
        if (channel instanceof EpollSocketChannel socket) {
            channel.config().setOption(EpollChannelOption.TCP_KEEPIDLE, PROBE_AFTER_SECONDS);
            channel.config().setOption(EpollChannelOption.TCP_KEEPINTVL, PROBE_EVERY_SECONDS);
            channel.config().setOption(EpollChannelOption.TCP_KEEPCNT, PROBES);
            var checks =
                    socket.eventLoop()
                            .scheduleWithFixedDelay(
                                    () -> closeIfUnanswered(socket),
                                    SILENT_SECONDS,
                                    PROBE_EVERY_SECONDS,
                                    TimeUnit.SECONDS);
            var _ = socket.closeFuture().addListener(_ -> checks.cancel(false));
        }
    }

    /// Closes a connection that is retransmitting and has had no ACK for too long. Keep-alive
    /// misses this case: Linux sends no probes while it retransmits, which lasts about 15 minutes.
    /// `TCP_USER_TIMEOUT` is not used, because it would also disconnect a live node that has merely
    /// stopped reading.
    private static void closeIfUnanswered(EpollSocketChannel socket) {
        EpollTcpInfo tcp = socket.tcpInfo();
        if (tcp.retransmits() > 0
                && tcp.lastAckRecv() >= TimeUnit.SECONDS.toMillis(SILENT_SECONDS)) {
            var _ = socket.close();
        }
    }

    /// Whether the other end of a connection has closed it, even if that was not read yet. Asks the
    /// system, if possible.
    public static boolean hasHungUp(Channel channel) {
        return channel instanceof EpollSocketChannel socket
                && socket.isOpen()
                && socket.tcpInfo().state() != TCP_ESTABLISHED;
    }

    /// Whether a bind failed because another socket has the port.
    public static boolean isAddressInUse(Throwable bindFailure) {
        return switch (bindFailure) {
            case NativeIoException e -> e.expectedErr() == LINUX_EADDRINUSE;
            // The JDK also throws BindException for a non-local address, so check the message.
            case BindException e -> SocketError.ADDRESS_IN_USE.isIn(String.valueOf(e.getMessage()));
            case Throwable _ -> false;
        };
    }
}
