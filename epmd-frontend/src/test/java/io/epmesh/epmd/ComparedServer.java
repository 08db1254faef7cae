package io.epmesh.epmd;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;

/// One of the two servers that are compared, identified only by its port.
record ComparedServer(String title, int port) {
    private static final int LONGEST_REPLY = 1 << 20;

    Wire connect(Exchange exchange) throws IOException {
        InetAddress loopback = InetAddress.ofLiteral(Exchange.LOOPBACK);
        InetAddress source = exchange.sourceAddress();
        return source.equals(loopback)
                ? new Wire(loopback, port)
                : new Wire(
                        source,
                        source instanceof Inet6Address ? InetAddress.ofLiteral("::1") : loopback,
                        port);
    }

    /// The text of the NAMES reply, bytes as Latin-1.
    String names() throws IOException {
        return list("0001 6e");
    }

    /// The text of the DUMP reply, bytes as Latin-1.
    String dump() throws IOException {
        return list("0001 64");
    }

    private String list(String request) throws IOException {
        try (Wire wire = new Wire(InetAddress.getLoopbackAddress(), port)) {
            Outcome reply = new Outcome(wire.send(request).readUntilEnd(LONGEST_REPLY), false);
            assertThat(isListing(reply)).as("%s: %s", title, reply).isTrue();
            return listed(reply);
        }
    }

    /// Whether this is a reply to NAMES or DUMP.
    boolean isListing(Outcome outcome) {
        return outcome.hex().startsWith("%08x".formatted(port));
    }

    /// The text of a reply to NAMES or DUMP, decoded as Latin-1.
    String listed(Outcome listing) {
        byte[] bytes = listing.bytes();
        return new String(bytes, Integer.BYTES, bytes.length - Integer.BYTES, ISO_8859_1);
    }

    /// Returns once the server has read everything sent before. Both servers are single-threaded,
    /// but handle the sockets of one poll in any order. Two requests are needed, because only the
    /// second is certain to be answered in a later poll.
    void settle() throws IOException {
        names();
        names();
    }

    /// Reads the reply. It ends with the connection or, for ALIVE2, where its first byte implies.
    static Outcome read(Wire wire, Exchange.End end) throws IOException {
        if (end == Exchange.End.HALF_CLOSE) {
            return new Outcome(wire.readUntilEnd(LONGEST_REPLY), false);
        }
        String first = wire.readUntilEnd(1);
        return switch (first) {
            case "76" -> new Outcome(first + wire.readUntilEnd(5), true);
            case "79" -> new Outcome(first + wire.readUntilEnd(3), true);
            default -> new Outcome(first + wire.readUntilEnd(LONGEST_REPLY), false);
        };
    }
}
