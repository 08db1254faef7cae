package io.epmesh.addon.relay.proxy;

import io.epmesh.base.threads.IoThread;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// The event loop `relay`, the options of its sockets, and a second thread for work that would
/// delay the cables. Both threads start with their first task. Thread-safe.
final class RelayLoop {
    /// How long to wait for a loop to end.
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private static final int TLS_THREAD_IDLE_SECONDS = 30;

    private static final WriteBufferWaterMark WATER_MARK =
            new WriteBufferWaterMark(32 << 10, 64 << 10);

    private final IoThread group;

    private final ExecutorService tlsExecutor = newTlsExecutor();

    private final ReadSizes reads;

    RelayLoop(IoThread group, ReadSizes reads) {
        this.group = group;
        this.reads = reads;
    }

    /// Creates the executor for TLS handshakes. Its thread exits when idle.
    private static ExecutorService newTlsExecutor() {
        ThreadPoolExecutor made =
                new ThreadPoolExecutor(
                        1,
                        1,
                        TLS_THREAD_IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        new DefaultThreadFactory("relay-tls", true));
        made.allowCoreThreadTimeOut(true);
        return made;
    }

    /// The executor for the CPU-heavy part of TLS handshakes. They are kept off the event loop
    /// because unauthenticated clients can start many.
    Executor tlsExecutor() {
        return tlsExecutor;
    }

    EventLoop loop() {
        return group.next();
    }

    ServerBootstrap accepting() {
        return group.tcpServer()
                .childOption(ChannelOption.RECVBUF_ALLOCATOR, reads)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK);
    }

    Bootstrap connecting(Duration deadline) {
        return group.tcpClient()
                .option(ChannelOption.RECVBUF_ALLOCATOR, reads)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) deadline.toMillis())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK);
    }

    /// Moves an accepted connection from another event loop to this one, with the options of
    /// [#accepting]. Closes it if that fails.
    ///
    /// @param moved run on this loop
    void takeOver(Channel channel, Runnable moved) {
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        channel.config().setOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK);
        // No cleanup is needed on failure: if the loop has stopped or the channel is closed, Netty
        // closes the channel and fails the future.
        channel.deregister()
                .addListener(_ ->
                        loop().register(channel)
                                .addListener(registered -> {
                                    if (registered.isSuccess()) {
                                        channel.config().setRecvByteBufAllocator(reads);
                                        moved.run();
                                    }
                                }));
    }

    /// Runs a task on the loop, or runs `closed` at once if the loop has ended.
    void run(Runnable task, Runnable closed) {
        try {
            loop().execute(task);
        } catch (RejectedExecutionException e) {
            closed.run();
        }
    }

    /// Runs a last task on the loop and stops the threads, within a few seconds. Must not be called
    /// on the loop.
    void shutDown(Runnable last) {
        try {
            group.stop(last, CLOSE_TIMEOUT);
        } catch (RejectedExecutionException e) {
            return; // stopped already
        }
        tlsExecutor.shutdown();
    }
}
