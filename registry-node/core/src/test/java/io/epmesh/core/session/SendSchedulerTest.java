package io.epmesh.core.session;

import static io.epmesh.base.Waits.HANG;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.EventExecutor;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SendSchedulerTest {
    @Test
    void enqueue_endlessTasks_leavesTimeForTheSockets() throws Exception {
        var _ = acceptClientsDuringEndlessTurns();
    }

    /// Sending long lists must not starve the event loop, which would delay each lookup by a
    /// second.
    @Tag("timing")
    @Test
    void enqueue_endlessTasks_delaysNoClientForLong() throws Exception {
        assertThat(acceptClientsDuringEndlessTurns()).isLessThan(Duration.ofSeconds(5));
    }

    /// Checks that 20 clients are accepted, and returns how long that took.
    private static Duration acceptClientsDuringEndlessTurns() throws Exception {
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try {
            Semaphore accepted = new Semaphore(0);
            Channel server =
                    new ServerBootstrap()
                            .group(group)
                            .channel(NioServerSocketChannel.class)
                            .childHandler(
                                    new ChannelInitializer<Channel>() {
                                        @Override
                                        protected void initChannel(Channel channel) {
                                            accepted.release();
                                        }
                                    })
                            .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                            .sync()
                            .channel();
            EventExecutor loop = server.eventLoop();
            loop.execute(() -> again(new SendScheduler(1), loop));
            InetSocketAddress address = (InetSocketAddress) server.localAddress();
            long begin = System.nanoTime();
            for (int i = 0; i < 20; i++) {
                try (Socket _ = new Socket(address.getAddress(), address.getPort())) {
                    assertThat(accepted.tryAcquire(HANG.toSeconds(), TimeUnit.SECONDS)).isTrue();
                }
            }
            return Duration.ofNanos(System.nanoTime() - begin);
        } finally {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }

    private static void again(SendScheduler scheduler, EventExecutor loop) {
        if (!loop.isShuttingDown()) {
            scheduler.enqueue(() -> again(scheduler, loop), loop);
        }
    }
}
