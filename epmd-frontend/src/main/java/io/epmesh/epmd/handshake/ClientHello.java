package io.epmesh.epmd.handshake;

import java.nio.ByteBuffer;
import java.util.HexFormat;

/// A TLS ClientHello (RFC 8446, section 4.1.2) that shows whether a node speaks TLS, and that
/// neither kind of node logs. A node with TLS answers it. A node without TLS reads the first two
/// bytes as the length of a message, and disconnects when it has that many.
///
/// The bytes are fixed, since no handshake follows. So a peer without a key need not load TLS.
public final class ClientHello {
    /// The size of the padded record. A node without TLS reads the first two bytes, 0x1603, as a
    /// length prefix, and waits for that many more bytes.
    public static final int BYTES = 2 + 0x1603;

    private static final String HEAD =
            "160301"
                    + "1600" // a handshake record, and its length
                    + "01"
                    + "0015fc" // ClientHello, and its length
                    + "0303" // TLS 1.2
                    + "00".repeat(32) // random
                    + "00" // no session
                    + "0020"
                    + "130113021303" // cipher suites of TLS 1.3,
                    + "c02bc02cc02fc030cca8cca9009e009fc023c024c027c028009d" // and of TLS 1.2
                    + "0100"; // no compression

    private static final String EXTENSIONS =
            "002b"
                    + "0005"
                    + "0403040303" // versions: TLS 1.3 and 1.2
                    + "000a"
                    + "000a"
                    + "0008001d001700180019" // groups: X25519, P-256 to P-521
                    + "000b"
                    + "0002"
                    + "0100" // points are not compressed
                    + "000d"
                    + "001e"
                    + "001c" // signatures: ECDSA, EdDSA, RSA-PSS, PKCS #1
                    + "040305030603"
                    + "08070808"
                    + "0804080508060809080a080b"
                    + "040105010601"
                    + "0033"
                    + "0002"
                    + "0000" // no key share, so the node computes nothing
                    + "ff01"
                    + "0001"
                    + "00"; // secure renegotiation

    private static final short PADDING = 21;

    // Types of TLS records (RFC 8446, section 5.1).
    private static final int ALERT = 21;
    private static final int HANDSHAKE = 22;

    private ClientHello() {}

    /// {@return the whole record}
    public static byte[] bytes() {
        ByteBuffer out = ByteBuffer.allocate(BYTES).put(HexFormat.of().parseHex(HEAD));
        putLengthOfRest(out).put(HexFormat.of().parseHex(EXTENSIONS));
        return putLengthOfRest(out.putShort(PADDING)).array();
    }

    private static ByteBuffer putLengthOfRest(ByteBuffer out) {
        return out.putShort((short) (out.remaining() - Short.BYTES));
    }

    /// Whether the first byte of a node's answer shows that it speaks TLS. In clear text, these
    /// values would begin a length prefix that is too large for any distribution handshake message.
    public static boolean isAnswer(int firstByte) {
        return firstByte == ALERT || firstByte == HANDSHAKE;
    }
}
