package io.epmesh.epmd;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.epmesh.epmd.protocol.EpmdRequest;
import io.epmesh.epmd.protocol.FrameDecoder;
import io.epmesh.epmd.protocol.ProtocolViolation;
import io.epmesh.epmd.protocol.RequestCodec;
import io.epmesh.epmd.protocol.ResponseCodec;
import io.epmesh.epmd.requests.EmbeddedFrontend;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/// Coverage-guided fuzzing of the bytes that untrusted clients may send. An ordinary run replays
/// the inputs kept in `ProtocolFuzzTestInputs`, in the resources of this package. With
/// `JAZZER_FUZZ=1` in the environment and one method selected, Jazzer searches for new inputs.
class ProtocolFuzzTest {
    /// Any input either decodes or throws [ProtocolViolation]. A decoded request survives
    /// re-encoding.
    @FuzzTest(maxDuration = "5m")
    void requestCodec(byte[] bytes) {
        if (bytes.length == 0 || bytes.length > FrameDecoder.MAX_LENGTH) {
            return;
        }
        ByteBuf body = Unpooled.wrappedBuffer(bytes);
        EpmdRequest request;
        try {
            request = RequestCodec.decode(body);
        } catch (ProtocolViolation expected) {
            return;
        }
        assertThat(body.readableBytes()).isEqualTo(bytes.length);
        switch (request) {
            case EpmdRequest.RefusedAlive2 _, EpmdRequest.StopNoName _ -> {}
            case EpmdRequest.Alive2 _,
                    EpmdRequest.PortPlease2 _,
                    EpmdRequest.Names _,
                    EpmdRequest.Dump _,
                    EpmdRequest.Kill _,
                    EpmdRequest.Stop _ -> {
                ByteBuf again = Unpooled.buffer();
                RequestCodec.encode(request, again);
                assertThat(again.readUnsignedShort()).isEqualTo(again.readableBytes());
                assertThat(RequestCodec.decode(again)).isEqualTo(request);
            }
        }
    }

    /// Any input either decodes or throws [ProtocolViolation].
    @FuzzTest(maxDuration = "5m")
    void responseCodec(byte[] bytes) {
        for (Reply reply : Reply.values()) {
            try {
                reply.decode(Unpooled.wrappedBuffer(bytes));
            } catch (ProtocolViolation expected) {
                assertThat(expected).hasMessageContaining("RESP");
            }
        }
    }

    private enum Reply {
        NAMES,
        PORT2;

        void decode(ByteBuf bytes) {
            switch (this) {
                case NAMES -> assertThat(ResponseCodec.decodeNames(bytes).names()).isNotNull();
                case PORT2 -> assertThat(ResponseCodec.decodePort2(bytes)).isNotNull();
            }
        }
    }

    /// Whatever arrives on two connections, in whatever pieces, triggers no bug. A reply has one of
    /// the known forms, and nothing is left when the connections end. The first byte of a piece
    /// gives its connection and its length; an empty piece half-closes.
    @FuzzTest(maxDuration = "5m")
    void connection(byte[] script) {
        try (EmbeddedFrontend frontend = new EmbeddedFrontend()) {
            int at = 0;
            while (at < script.length) {
                int control = script[at++] & 0xff;
                int length = Math.min(control >> 1, script.length - at);
                if (length == 0) {
                    frontend.halfClose(control & 1);
                } else {
                    frontend.send(control & 1, script, at, length);
                }
                at += length;
            }
        }
    }
}
