package io.epmesh.core.session;

import io.epmesh.api.Samples;
import io.epmesh.api.Tokens;
import io.epmesh.api.config.Operator;
import io.epmesh.api.config.Setting;
import io.epmesh.api.config.SoftwareVersion;
import io.epmesh.api.session.Welcome;
import io.epmesh.core.mesh.FakeMesh;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Stands in for the EPMD server: reads the first frame, and hands the connection over.
public final class SessionServer implements AutoCloseable {
    private final MultiThreadIoEventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final ChannelGroup channels = new DefaultChannelGroup(group.next(), true);
    private final Channel listener;

    /// The answer to a hello.
    public volatile Welcome welcome = Welcome.of(Samples.ID_1, "epmesh", SoftwareVersion.text());

    /// Listens on a free port of loopback.
    ///
    /// @param mesh the mesh to serve
    /// @param settings what `config show` prints
    public SessionServer(FakeMesh mesh, List<Setting> settings) {
        this(mesh, settings, Tokens.OPERATOR);
    }

    /// Listens on a free port of loopback.
    ///
    /// @param mesh the mesh to serve
    /// @param settings what `config show` prints
    /// @param operator decides who may write
    public SessionServer(FakeMesh mesh, List<Setting> settings, Operator operator) {
        MeshSessions sessions =
                new MeshSessions(
                        mesh,
                        mesh.hooks(),
                        () -> welcome,
                        () -> settings,
                        new SessionAccess(_ -> true, _ -> true, operator));
        listener =
                new ServerBootstrap()
                        .group(group)
                        .channel(NioServerSocketChannel.class)
                        .childHandler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        channels.add(channel);
                                        channel.pipeline().addLast(new FirstFrame(sessions));
                                    }
                                })
                        .bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0))
                        .syncUninterruptibly()
                        .channel();
        channels.add(listener);
    }

    /// {@return its port}
    public int port() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    /// Closes the server after 300 ms, which leaves time to answer the current requests.
    public void endSoon() {
        Runnable end =
                () -> {
                    var _ = listener.close();
                    // In a later turn of the loop: NIO frees the port only at its next select.
                    var _ =
                            group.schedule(
                                    () -> {
                                        var _ = channels.close();
                                    },
                                    10,
                                    TimeUnit.MILLISECONDS);
                };
        var _ = group.schedule(end, 300, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        if (group.isShuttingDown()) {
            return;
        }
        // Closed here: a loop that is shut down at the wrong moment leaves its channels open.
        channels.close().awaitUninterruptibly();
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private static final class FirstFrame extends ByteToMessageDecoder {
        private final MeshSessions sessions;

        FirstFrame(MeshSessions sessions) {
            this.sessions = sessions;
        }

        @Override
        protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
            if (in.readableBytes() < 2
                    || in.readableBytes() < 2 + in.getUnsignedShort(in.readerIndex())) {
                return;
            }
            ByteBuf body = in.readRetainedSlice(in.readUnsignedShort());
            if (body.getByte(body.readerIndex()) == MeshSessions.OPCODE) {
                sessions.accepted(ctx.channel(), body, new FakeRegistrar());
                ctx.pipeline().remove(this);
            } else {
                ChannelFuture _ = ctx.close();
            }
            body.release();
        }
    }
}
