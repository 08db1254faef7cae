package io.epmesh.base.threads;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/// A single Netty event loop, with bootstraps for the matching channel types (epoll or NIO). The
/// thread starts with the first task. Thread-safe. Tests subclass this class to control the clock,
/// so code on the loop must read the time from the loop's `ticker()`.
public class IoThread extends MultiThreadIoEventLoopGroup {
    /// The mechanism that the loop uses to wait for socket events.
    public enum Poller {
        /// Needs Linux, and loads a native library.
        EPOLL,
        NIO;

        public static Poller best() {
            return Epoll.isAvailable() ? EPOLL : NIO;
        }
    }

    /// Linux's number for the state of a connection whose other side has closed.
    private static final int TCP_CLOSE_WAIT = 8;

    private final boolean isEpoll;

    /// A daemon thread with the best poller of this system.
    public IoThread(String name) {
        this(new DefaultThreadFactory(name, true), Poller.best());
    }

    public IoThread(ThreadFactory thread, Poller poller) {
        super(
                1,
                thread,
                poller == Poller.EPOLL
                        ? HalfCloseSafeEpoll.newFactory()
                        : NioIoHandler.newFactory());
        this.isEpoll = poller == Poller.EPOLL;
    }

    /// Whether the sockets accept the options of epoll.
    public boolean isEpoll() {
        return isEpoll;
    }

    /// Controls when a socket that allows half-closure sees the remote side's FIN. By default,
    /// Netty's epoll transport reacts at once and drains the kernel's receive buffer, even if
    /// reading is switched off. If `isDeferred` is true, the end of input is detected only by
    /// ordinary reads, as it always is with NIO. Must be called on the socket's event loop.
    public static void deferEndOfInput(Channel socket, boolean isDeferred) {
        HalfCloseSafeEpoll.deferEndOfInput(socket, isDeferred);
    }

    /// Whether the remote side's FIN has arrived, even if there is still unread data. Always false
    /// without epoll.
    public static boolean isClosedByOtherSide(Channel socket) {
        return socket instanceof EpollSocketChannel epoll
                && epoll.isOpen()
                && epoll.tcpInfo().state() == TCP_CLOSE_WAIT;
    }

    /// Enables TCP keepalive, so that the kernel closes an idle connection after `probes`
    /// unanswered probes. Without epoll, the system's default interval and count apply. Does
    /// nothing if keepalive is already enabled.
    public static void keepAlive(Channel socket, Duration interval, int probes) {
        if (socket.isOpen() && !socket.config().getOption(ChannelOption.SO_KEEPALIVE)) {
            socket.config().setOption(ChannelOption.SO_KEEPALIVE, true);
            if (socket instanceof EpollSocketChannel epoll) {
                int seconds = Math.toIntExact(interval.toSeconds());
                epoll.config()
                        .setTcpKeepIdle(seconds)
                        .setTcpKeepIntvl(seconds)
                        .setTcpKeepCnt(probes);
            }
        }
    }

    public ServerBootstrap tcpServer() {
        return new ServerBootstrap()
                .group(this)
                .channel(isEpoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class);
    }

    public Bootstrap tcpClient() {
        return new Bootstrap()
                .group(this)
                .channel(isEpoll ? EpollSocketChannel.class : NioSocketChannel.class);
    }

    public Bootstrap udp() {
        return new Bootstrap()
                .group(this)
                .channel(isEpoll ? EpollDatagramChannel.class : NioDatagramChannel.class);
    }

    /// Ends the thread, and waits for that at most `timeout`. Close its channels first: a loop that
    /// is stopped at the wrong moment leaves them open.
    public void stop(Duration timeout) {
        shutdownGracefully(0, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(timeout.toMillis());
    }

    /// Runs a final task and then stops the thread. Shutdown begins only after the task has run,
    /// even if the loop is too busy to run it in time. The caller waits at most `timeout`.
    ///
    /// @throws java.util.concurrent.RejectedExecutionException if the thread has already stopped
    public void stop(Runnable last, Duration timeout) {
        submit(last)
                .addListener(_ -> {
                    var _ = shutdownGracefully(0, timeout.toMillis(), TimeUnit.MILLISECONDS);
                });
        terminationFuture().awaitUninterruptibly(timeout.toMillis());
    }
}
