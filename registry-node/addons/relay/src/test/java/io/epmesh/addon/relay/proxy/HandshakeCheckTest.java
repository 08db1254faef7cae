package io.epmesh.addon.relay.proxy;

import static io.epmesh.addon.relay.proxy.HandshakeCheck.HandshakeState.FOREIGN;
import static io.epmesh.addon.relay.proxy.HandshakeCheck.HandshakeState.INCOMPLETE;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.proxy.HandshakeCheck.HandshakeState;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.HexFormat;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HandshakeCheckTest {
    private static final String NAME = "000a 6e 0005 00000004 614068";
    private static final String HELLO = "16 0301 0002 01 00";

    @ParameterizedTest
    @CsvSource({
        "version 5, " + NAME + ", NAME",
        "version 6, 0012 4e 0000000407df7fbd 00000001 0003 614068, NAME",
        "other version bytes, 000a 6e 0605 00000004 614068, NAME",
        "only a host, 0010 4e 0000000200000004 00000000 0001 68, NAME",
        "a name in Latin-1, 000a 6e 0005 00000004 e44068, NAME",
        "TLS, " + HELLO + ", CLIENT_HELLO",
        "HTTP, 474554202f, FOREIGN",
        "zeros, 000000, FOREIGN",
        "no name, 0007 6e 0005 00000004, FOREIGN",
        "a line in the name, 000a 6e 0005 00000004 610a68, FOREIGN",
        "text for flags, 0012 4e 0a464c555348414c 4c0a0000 0003 614068, FOREIGN",
        "bytes after the name, 0013 4e 0000000407df7fbd 00000001 0003 614068 61, FOREIGN",
        "TLS without a ClientHello, 16 0301 0002 02 00, FOREIGN",
        "a record that is too long, 16 0301 4001 01, FOREIGN"
    })
    void fromSource_wholeOrByteByByte(String what, String hex, HandshakeState expected) {
        assertThat(new HandshakeCheck().fromSource(bytes(hex))).as(what).isEqualTo(expected);
        assertThat(byteByByte(hex, new HandshakeCheck()::fromSource)).as(what).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "ok, " + NAME + ", 0003 73 6f6b 0016 4e, ANSWER",
        "ok_simultaneous, " + NAME + ", 0010 73 6f6b5f73696d756c74616e656f7573, ANSWER",
        "nok, " + NAME + ", 0004 73 6e6f6b, ANSWER",
        "not_allowed, " + NAME + ", 000c 73 6e6f745f616c6c6f776564, ANSWER",
        "alive, " + NAME + ", 0006 73 616c697665, ANSWER",
        "named, " + NAME + ", 0010 73 6e616d65643a 0003 614068 00000001, ANSWER",
        "an alert, " + NAME + ", 15 0303 0002 020a, ALERT",
        "a ServerHello, " + HELLO + ", 16 0303 007a 02, ANSWER",
        "an echo, " + NAME + ", " + NAME + ", FOREIGN",
        "HTTP, " + NAME + ", 485454502f, FOREIGN",
        "another status, " + NAME + ", 0003 73 6f6f, FOREIGN",
        "TLS to a name, " + NAME + ", 16 0303 007a 02, FOREIGN",
        "clear text to TLS, " + HELLO + ", 0003 73 6f6b, FOREIGN",
        "before the name is whole, 000a 6e, 0003 73 6f6b, FOREIGN"
    })
    void fromTarget_wholeOrByteByByte(
            String what, String opening, String hex, HandshakeState expected) {
        assertThat(after(opening).fromTarget(bytes(hex))).as(what).isEqualTo(expected);
        assertThat(byteByByte(hex, after(opening)::fromTarget)).as(what).isEqualTo(expected);
    }

    @Test
    void fromSource_moreThanOneMessage_isForeign() {
        for (String opening : new String[] {NAME, HELLO}) {
            assertThat(new HandshakeCheck().fromSource(bytes(opening + "0a"))).isEqualTo(FOREIGN);
            assertThat(after(opening).fromSource(bytes("0a"))).isEqualTo(FOREIGN);
        }
    }

    @Test
    void fromTarget_moreThanAnAlert_isForeign() {
        HandshakeCheck check = after(NAME);
        assertThat(check.fromTarget(bytes("15 0303 0002 020a"))).isEqualTo(HandshakeState.ALERT);
        assertThat(check.fromTarget(bytes("00"))).isEqualTo(FOREIGN);
    }

    private static HandshakeCheck after(String opening) {
        HandshakeCheck check = new HandshakeCheck();
        var _ = check.fromSource(bytes(opening));
        return check;
    }

    /// Feeds the bytes one at a time, and returns the first result that is not
    /// [HandshakeState#INCOMPLETE].
    private static HandshakeState byteByByte(String hex, Function<ByteBuf, HandshakeState> check) {
        ByteBuf all = bytes(hex);
        HandshakeState state = INCOMPLETE;
        while (state == INCOMPLETE && all.isReadable()) {
            state = check.apply(all.readSlice(1));
        }
        return state;
    }

    private static ByteBuf bytes(String hex) {
        return Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex.replace(" ", "")));
    }
}
