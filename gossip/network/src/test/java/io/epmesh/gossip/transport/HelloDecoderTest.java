package io.epmesh.gossip.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.transport.HelloDecoder.ForeignVersionException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.CorruptedFrameException;
import org.junit.jupiter.api.Test;

class HelloDecoderTest {
    private static final Hello HELLO = new Hello(Hello.mesh("epmesh"), new PeerId(1, -2), 3);
    private static final String BYTES =
            "45504d4702020000" // magic, lowest and highest version, reserved
                    + "9c7ea1e42bfbe25a" // mesh
                    + "0000000000000001fffffffffffffffe" // peer
                    + "0000000000000003"; // incarnation

    @Test
    void encode_golden_sameBytes() {
        ByteBuf out = Unpooled.buffer();
        HELLO.encode(out);
        assertThat(ByteBufUtil.hexDump(out)).isEqualTo(BYTES);
        assertThat(out.readableBytes()).isEqualTo(Hello.LENGTH);
    }

    @Test
    void decode_byteByByte_passesTheHelloAndTheRest() {
        EmbeddedChannel channel = new EmbeddedChannel(new HelloDecoder(HELLO.mesh()));
        for (byte b : ByteBufUtil.decodeHexDump(BYTES)) {
            channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {b}));
        }
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {9}));
        assertThat(channel.<Hello>readInbound()).isEqualTo(HELLO);
        ByteBuf rest = channel.readInbound();
        assertThat(rest.readByte()).isEqualTo((byte) 9);
        rest.release();
        assertThat(channel.finish()).isFalse();
    }

    @Test
    void decode_wrongFirstByte_throwsAtOnce() {
        EmbeddedChannel channel = new EmbeddedChannel(new HelloDecoder(HELLO.mesh()));
        assertThatThrownBy(() -> channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {'G'})))
                .isInstanceOf(CorruptedFrameException.class)
                .hasMessage("magic[0]: 71 (expected: 69)");
        assertThat(channel.finish()).isFalse();
    }

    /// The first builds send 0 as their highest version.
    @Test
    void decode_versionOne_isRefusedWithBothRanges() {
        assertThatThrownBy(() -> decoded(1, 0))
                .hasMessage("speaks versions 1..1 (expected: one of 2..2)");
    }

    @Test
    void decode_overlappingVersionRange_isAccepted() {
        assertThat(decoded(1, 9).versions()).isEqualTo(new Hello.Versions(1, 9));
    }

    @Test
    void decode_noCommonVersion_throwsNamingBoth() {
        assertThatThrownBy(() -> decoded(3, 9))
                .isInstanceOf(ForeignVersionException.class)
                .hasMessage("speaks versions 3..9 (expected: one of 2..2)");
        assertThatThrownBy(() -> decoded(0, 0)).isInstanceOf(ForeignVersionException.class);
    }

    @Test
    void versions_thatOverlap_haveOneInCommon() {
        Hello.Versions middle = new Hello.Versions(3, 5);
        for (int highest = 1; highest <= 8; highest++) {
            for (int lowest = 1; lowest <= highest; lowest++) {
                Hello.Versions other = new Hello.Versions(lowest, highest);
                boolean expected = lowest <= 5 && highest >= 3;
                assertThat(middle.hasOneOf(other)).as("%s", other).isEqualTo(expected);
                assertThat(other.hasOneOf(middle)).as("%s", other).isEqualTo(expected);
            }
        }
    }

    private static Hello decoded(int lowest, int highest) {
        byte[] bytes = ByteBufUtil.decodeHexDump(BYTES);
        bytes[4] = (byte) lowest;
        bytes[5] = (byte) highest;
        EmbeddedChannel channel = new EmbeddedChannel(new HelloDecoder(HELLO.mesh()));
        try {
            channel.writeInbound(Unpooled.wrappedBuffer(bytes));
            return channel.readInbound();
        } finally {
            channel.finishAndReleaseAll();
        }
    }
}
