package io.epmesh.epmd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.RequestCodec;
import java.util.HexFormat;

/// Deliberate differences between the answers of epmesh and of OTP's epmd (the C program): the rows
/// of the table in `docs/internals/epmd-protocol.md` that a client can observe. [DeviationTest]
/// checks each difference against both servers.
enum Deviation {
    /// The C program drops a lookup of a 255-character name; epmesh answers it.
    LONGEST_NAME_IS_FOUND {
        @Override
        boolean explains(Exchange exchange, Outcome theirs, Outcome ours) {
            return exchange.opcode() == RequestCodec.PORT_PLEASE2
                    && codePoints(exchange.onlyName()) == NodeName.MAX_CODE_POINTS
                    && theirs.equals(Outcome.CLOSED)
                    && ours.hex().startsWith("77");
        }
    },
    /// The C program registers an empty name; epmesh refuses it.
    EMPTY_NAME_IS_REFUSED {
        @Override
        boolean explains(Exchange exchange, Outcome theirs, Outcome ours) {
            return exchange.opcode() == RequestCodec.ALIVE2
                    && (theirs.isRegistered() || theirs.isRefused())
                    && ours.isRefused()
                    && exchange.aliveName().length == 0;
        }
    },
    /// The C program registers a full name; epmesh refuses it.
    FULL_NAME_IS_REFUSED {
        @Override
        boolean explains(Exchange exchange, Outcome theirs, Outcome ours) {
            return exchange.opcode() == RequestCodec.ALIVE2
                    && theirs.isRegistered()
                    && ours.isRefused()
                    && new String(exchange.aliveName(), UTF_8).contains("@");
        }
    },
    /// For STOP of an unknown name, the C program replies with two words and epmesh with one.
    STOP_OF_UNKNOWN_IS_ONE_WORD {
        @Override
        boolean explains(Exchange exchange, Outcome theirs, Outcome ours) {
            return exchange.opcode() == RequestCodec.STOP
                    && theirs.hex().equals(hex("NOEXISTSTOPPED"))
                    && ours.hex().equals(hex("NOEXIST"));
        }
    };

    /// Whether this explains why the outcomes of an exchange differ.
    abstract boolean explains(Exchange exchange, Outcome theirs, Outcome ours);

    static String hex(String ascii) {
        return HexFormat.of().formatHex(ascii.getBytes(UTF_8));
    }

    private static int codePoints(byte[] name) {
        String text = new String(name, UTF_8);
        return text.codePointCount(0, text.length());
    }
}
