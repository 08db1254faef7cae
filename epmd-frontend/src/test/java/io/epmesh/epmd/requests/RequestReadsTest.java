package io.epmesh.epmd.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.epmd.EpmdServer;
import io.epmesh.epmd.RecordingDirectory;
import io.epmesh.epmd.Servers;
import io.epmesh.epmd.Wire;
import io.epmesh.epmd.sockets.Transport;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import java.net.InetAddress;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A connection that an extension takes over, such as a relayed one, must not be stuck with the
/// small read buffers of the EPMD port.
class RequestReadsTest {
    @ParameterizedTest
    @MethodSource("io.epmesh.epmd.EpmdServerTest#transports")
    void extension_thatSetsAnAllocator_readsWithIt(Transport transport) throws Exception {
        Map<Integer, Extension> extensions = Map.of(0xe0, RequestReadsTest::reportReadSizes);
        try (EpmdServer server =
                        Servers.start(
                                Servers.ANY_PORT, new RecordingDirectory(), extensions, transport);
                Wire wire = new Wire(InetAddress.getLoopbackAddress(), server.port())) {
            assertThat(wire.send("0001 e0").read(4)).isEqualTo("00000000");
            assertThat(wire.send("01").read(4)).isEqualTo("00010000");
        }
    }

    private static void reportReadSizes(Channel channel, ByteBuf first, Registrar registrar) {
        channel.config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(0x10000));
        channel.pipeline()
                .addLast(
                        new SimpleChannelInboundHandler<ByteBuf>() {
                            @Override
                            protected void channelRead0(
                                    ChannelHandlerContext context, ByteBuf bytes) {
                                var _ = context.writeAndFlush(Unpooled.copyInt(bytes.capacity()));
                            }
                        });
        channel.eventLoop()
                .execute(() -> {
                    var _ = channel.writeAndFlush(Unpooled.copyInt(0));
                });
    }
}
