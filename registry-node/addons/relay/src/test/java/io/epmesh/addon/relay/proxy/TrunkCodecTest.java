package io.epmesh.addon.relay.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.CorruptedFrameException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The bytes of requests and frames between relays.
class TrunkCodecTest {
    @Test
    void request_byteByByte_isReadWhenItIsWhole() {
        byte[] bytes = HexFormat.of().parseHex("65720101000461406831000462406832");
        ByteBuf in = Unpooled.buffer();
        for (int i = 0; i < bytes.length; i++) {
            assertThat(TrunkCodec.decode(in, TrunkVersions.OURS)).isEmpty();
            in.writeByte(bytes[i]);
        }
        assertThat(TrunkCodec.decode(in, TrunkVersions.OURS))
                .contains(new TrunkRequest.Join("a@h1", "b@h2", ConnectMode.PLAIN));
        assertThat(in.isReadable()).isFalse();
        ByteBuf out = Unpooled.buffer();
        TrunkCodec.encode(new TrunkRequest.Join("a@h1", "b@h2", ConnectMode.PLAIN), 1, out);
        assertThat(out).isEqualTo(Unpooled.wrappedBuffer(bytes));
    }

    @Test
    void requestForASource_byteByByte_isReadWhenItIsWhole() {
        byte[] bytes =
                HexFormat.of().parseHex("65720103c350040a0000020fa010" + "0".repeat(31) + "1");
        ByteBuf in = Unpooled.buffer();
        for (byte each : bytes) {
            assertThat(TrunkCodec.decode(in, TrunkVersions.OURS)).isEmpty();
            in.writeByte(each);
        }
        TrunkRequest request =
                new TrunkRequest.FindSource(
                        new InetSocketAddress(InetAddress.ofLiteral("10.0.0.2"), 50_000),
                        new InetSocketAddress(InetAddress.ofLiteral("::1"), 4_000));
        assertThat(TrunkCodec.decode(in, TrunkVersions.OURS)).contains(request);
        ByteBuf out = Unpooled.buffer();
        TrunkCodec.encode(request, 1, out);
        assertThat(out).isEqualTo(Unpooled.wrappedBuffer(bytes));
    }

    @Test
    void request_withBadFields_isMalformed() {
        for (String hex :
                List.of(
                        "65720201",
                        "00000101",
                        "65720106",
                        "65720103117205",
                        "657201010000",
                        "65720101ffff",
                        "6572010100018000")) {
            ByteBuf in = Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex));
            assertThatThrownBy(() -> TrunkCodec.decode(in, TrunkVersions.OURS))
                    .as(hex)
                    .isInstanceOf(CorruptedFrameException.class);
        }
    }

    @Test
    void frames_inAnyPieces_areUnwrapped() {
        byte[] bytes = HexFormat.of().parseHex("00000003616263000000016400000000");
        for (int piece : new int[] {1, 2, 3, 5, 7, bytes.length}) {
            EmbeddedChannel channel = new EmbeddedChannel(new TrunkFrames());
            for (int at = 0; at < bytes.length; at += piece) {
                int length = Math.min(piece, bytes.length - at);
                channel.writeInbound(Unpooled.copiedBuffer(bytes, at, length));
            }
            StringBuilder read = new StringBuilder();
            for (ByteBuf part = channel.readInbound(); part != null; part = channel.readInbound()) {
                read.append(part.toString(StandardCharsets.UTF_8));
                part.release();
            }
            assertThat(read.toString()).isEqualTo("abcd");
            assertThat(channel.finish()).isFalse();
        }
    }

    @Test
    void frame_longerThanAllowed_isMalformed() {
        EmbeddedChannel channel = new EmbeddedChannel(new TrunkFrames());
        assertThatThrownBy(() ->
                        channel.writeInbound(Unpooled.copyInt(TrunkFrames.MAX_FRAME_BYTES + 1)))
                .isInstanceOf(CorruptedFrameException.class);
        assertThat(channel.finish()).isFalse();
    }
}
