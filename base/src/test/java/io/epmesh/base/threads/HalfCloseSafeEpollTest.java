package io.epmesh.base.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.base.Waits;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HalfCloseSafeEpollTest {
    /// More than the buffers of both sockets hold, so the write must wait.
    private static final int BYTES = 16 << 20;

    @BeforeEach
    void needsEpoll() {
        assumeTrue(Epoll.isAvailable(), "needs Linux's epoll");
    }

    @Test
    void write_afterTheOtherSideHalfClosed_arrivesWhole() throws Exception {
        assertThat(received(/* defersEnd= */ false)).isEqualTo(BYTES);
    }

    @Test
    void write_whileNotReadingAndTheEndIsDeferred_arrivesWhole() throws Exception {
        assertThat(received(/* defersEnd= */ true)).isEqualTo(BYTES);
    }

    private static long received(boolean defersEnd) throws Exception {
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, HalfCloseSafeEpoll.newFactory());
        EndOfInput end = new EndOfInput();
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Channel writer =
                    new Bootstrap()
                            .group(loop)
                            .channel(EpollSocketChannel.class)
                            .option(ChannelOption.ALLOW_HALF_CLOSURE, true)
                            .handler(end)
                            .connect(server.getLocalSocketAddress())
                            .sync()
                            .channel();
            try (Socket reader = server.accept()) {
                reader.setSoTimeout(Waits.HANG_MILLIS);
                if (!defersEnd) {
                    reader.shutdownOutput();
                    assertThat(end.seen.await(Waits.HANG_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
                }
                loop.submit(
                                () -> {
                                    HalfCloseSafeEpoll.deferEndOfInput(writer, defersEnd);
                                    writer.config().setAutoRead(false);
                                    writer.writeAndFlush(Unpooled.wrappedBuffer(new byte[BYTES]))
                                            .addListener(ChannelFutureListener.CLOSE);
                                })
                        .sync();
                return reader.getInputStream().transferTo(OutputStream.nullOutputStream());
            }
        } finally {
            loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
        }
    }

    private static final class EndOfInput extends ChannelInboundHandlerAdapter {
        final CountDownLatch seen = new CountDownLatch(1);

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ChannelInputShutdownReadComplete) {
                seen.countDown();
            }
        }
    }
}
