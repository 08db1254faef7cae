package io.epmesh.base.threads;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.Waits;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The loop fetches the events of several sockets at once. While it handles one event, it can close
/// a socket whose event is still to come, and give that socket's descriptor to a new one.
class ReusedDescriptorTest {
    /// One of this many new sockets gets the closed socket's descriptor, even if others are free.
    private static final int NEW_SOCKETS = 16;

    private final IoThread loop = new IoThread("reused");
    private final CompletableFuture<List<ChannelFuture>> connecting = new CompletableFuture<>();

    @AfterEach
    void stop() {
        loop.stop(Waits.HANG);
    }

    @Test
    void connect_eventOfAClosedSocketIsPending_succeeds() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Bootstrap client = loop.tcpClient().remoteAddress(server.getLocalSocketAddress());
            Channel first = connect(client).syncUninterruptibly().channel();
            Channel second = connect(client).syncUninterruptibly().channel();
            first.pipeline().addLast(new Replacer(second, client));
            second.pipeline().addLast(new Replacer(first, client));

            try (Socket one = server.accept();
                    Socket other = server.accept()) {
                CompletableFuture<Boolean> resumed = pauseLoop();
                for (Socket socket : List.of(one, other)) {
                    socket.getOutputStream().write(1);
                    socket.shutdownOutput();
                }
                resumed.complete(true);

                assertThat(connecting).succeedsWithin(Waits.HANG);
                assertThat(connecting.join())
                        .allSatisfy(it -> assertThat(it.awaitUninterruptibly().cause()).isNull());
            }
        }
    }

    private static ChannelFuture connect(Bootstrap client) {
        return client.clone().handler(new ChannelInboundHandlerAdapter()).connect();
    }

    /// Blocks the loop until the result is completed.
    private CompletableFuture<Boolean> pauseLoop() {
        CompletableFuture<Boolean> paused = new CompletableFuture<>();
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        loop.execute(() -> {
            paused.complete(true);
            resumed.join();
        });
        paused.join();
        return resumed;
    }

    /// When its own socket has data, closes another socket and opens new ones.
    private final class Replacer extends SimpleChannelInboundHandler<Object> {
        private final Channel other;
        private final Bootstrap client;

        Replacer(Channel other, Bootstrap client) {
            this.other = other;
            this.client = client;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, Object data) {
            var _ = other.close();
            connecting.complete(Stream.generate(() -> connect(client)).limit(NEW_SOCKETS).toList());
        }
    }
}
