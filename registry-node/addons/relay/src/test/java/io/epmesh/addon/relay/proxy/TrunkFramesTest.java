package io.epmesh.addon.relay.proxy;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class TrunkFramesTest {
    private static final String TWO_FRAMES = "\0\0\0\3one\0\0\0\5three";

    private final EmbeddedChannel trunk = new EmbeddedChannel(new TrunkFrames());

    @Test
    void write_smallAndLargeData_eachFollowsItsLength() {
        String large = "x".repeat(0x10203);
        trunk.writeOutbound(bytes("one"), bytes("three"), bytes(large));
        assertThat(drain(trunk.outboundMessages())).isEqualTo(TWO_FRAMES + "\0\1\2\3" + large);
    }

    @Test
    void read_inPiecesOfAnySize_passesAllData() {
        for (int size = 1; size <= TWO_FRAMES.length(); size++) {
            for (int at = 0; at < TWO_FRAMES.length(); at += size) {
                int end = Math.min(at + size, TWO_FRAMES.length());
                trunk.writeInbound(bytes(TWO_FRAMES.substring(at, end)));
            }
            assertThat(drain(trunk.inboundMessages())).isEqualTo("onethree");
        }
        assertThat(trunk.finish()).isFalse();
    }

    @Test
    void read_lengthBeyondTheLimit_isRefused() {
        ByteBuf length = Unpooled.copyInt(TrunkFrames.MAX_FRAME_BYTES + 1);
        assertThatThrownBy(() -> trunk.writeInbound(length))
                .isInstanceOf(CorruptedFrameException.class);
        assertThat(length.refCnt()).isZero();
    }

    /// A direction counts the capacity of what it holds. A slice would hide the rest of the buffer.
    @Test
    void read_fewBytesInALargeBuffer_exposesFullCapacity() {
        trunk.writeInbound(Unpooled.buffer(256 << 10).writeInt(1).writeByte(7));
        ByteBuf data = trunk.readInbound();
        assertThat(data.capacity()).isEqualTo(256 << 10);
        assertThat(data.release()).isTrue();
    }

    @Test
    void connection_endsWithoutCloseMarker_isAborted() {
        trunk.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        assertThat(trunk.isOpen()).isFalse();
    }

    private static ByteBuf bytes(String text) {
        return Unpooled.copiedBuffer(text, US_ASCII);
    }

    private static String drain(Queue<Object> messages) {
        StringBuilder text = new StringBuilder();
        while (messages.poll() instanceof ByteBuf bytes) {
            text.append(bytes.toString(US_ASCII));
            bytes.release();
        }
        return text.toString();
    }
}
