package io.epmesh.bench;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;

/// An attack by many clients on a name server.
///
/// @param title of the row
/// @param at the port that they connect to
/// @param sources how many addresses they come from, none of them the host's; 0: from the host
/// @param connections most that are open at a time; each that ends is replaced
/// @param first what each sends once it is connected
/// @param then what each does after that
/// @param openFiles the server's limit on open files
record Attack(
        String title,
        Port at,
        int sources,
        int connections,
        ByteBuffer first,
        Then then,
        int openFiles) {
    /// The ports of a server.
    enum Port {
        EPMD,
        /// The HTTP port, which a peer has and epmd does not.
        HTTP
    }

    /// What a connection does after its first bytes.
    enum Then {
        /// Reads, and waits for the end.
        READ,
        /// Reads nothing.
        LEAVE_UNREAD,
        /// Sends one byte per second.
        DRIP,
        /// Shuts down its sending side, and waits.
        HALF_CLOSE,
        /// Resets the connection at once.
        RESET
    }

    private static final int MANY_FILES = 16_384;
    private static final int FEW_FILES = 512;

    /// Requests of one session that a peer works on at a time.
    private static final int REQUESTS = 16;

    /// The start of a frame of the greatest length allowed.
    private static final ByteBuffer LONG_FRAME = bytes(0x0b, 0xf1);

    private static final ByteBuffer NAMES_REQ = bytes(0, 1, 110);
    private static final ByteBuffer NOTHING = bytes();

    private static final ByteBuffer HTTP_MAPPINGS =
            ByteBuffer.wrap(
                    "GET /api/v1/mappings HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n"
                            .repeat(REQUESTS)
                            .getBytes(StandardCharsets.US_ASCII));

    static List<Attack> all() {
        return List.of(
                idle("10,000 idle, 40 sources", 40, 10_000, MANY_FILES),
                idle("10,000 idle, 1 source", 1, 10_000, MANY_FILES),
                idle("10,000 idle, this host", 0, 10_000, MANY_FILES),
                epmd("2,000 send one byte per second", 2_000, LONG_FRAME, Then.DRIP),
                epmd("half-closed mid-frame", 256, LONG_FRAME, Then.HALF_CLOSE),
                epmd("connect, reset", 256, NOTHING, Then.RESET),
                epmd("random bytes", 256, random(), Then.READ),
                epmd("NAMES, repeated at once", 256, NAMES_REQ, Then.READ),
                idle("2,000 idle, 512 open files", 40, 2_000, FEW_FILES),
                idle("2,000 idle, this host, 512 files", 0, 2_000, FEW_FILES));
    }

    /// Clients that ask a peer for all mappings and read no answer.
    static List<Attack> unread() {
        ByteBuffer session = SessionFrames.mappings(REQUESTS);
        return List.of(
                unread("session, 1 other host", Port.EPMD, 1, session),
                unread("session, this host", Port.EPMD, 0, session),
                unread("HTTP, 1 other host", Port.HTTP, 1, HTTP_MAPPINGS),
                unread("HTTP, this host", Port.HTTP, 0, HTTP_MAPPINGS));
    }

    private static Attack idle(String title, int sources, int connections, int openFiles) {
        return new Attack(title, Port.EPMD, sources, connections, NOTHING, Then.READ, openFiles);
    }

    private static Attack epmd(String title, int connections, ByteBuffer first, Then then) {
        return new Attack(title, Port.EPMD, 10, connections, first, then, MANY_FILES);
    }

    private static Attack unread(String from, Port at, int sources, ByteBuffer requests) {
        return new Attack(
                "answers left unread: " + from,
                at,
                sources,
                64,
                requests,
                Then.LEAVE_UNREAD,
                MANY_FILES);
    }

    private static ByteBuffer random() {
        byte[] bytes = new byte[98];
        new Random(1).nextBytes(bytes);
        return ByteBuffer.allocate(100).putShort((short) bytes.length).put(bytes).flip();
    }

    private static ByteBuffer bytes(int... bytes) {
        ByteBuffer buffer = ByteBuffer.allocate(bytes.length);
        for (int each : bytes) {
            buffer.put((byte) each);
        }
        return buffer.flip();
    }
}
