package io.epmesh.relay.destination;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/// Where a node's Erlang client accepts [streams][ConnectMode]. Immutable.
///
/// @param ticket the secret by which the client knows its own peer: 32 hexadecimal digits
public record StreamPort(InetSocketAddress address, String ticket) {
    /// The ticket reaches a port before anything shows that a client listens there, so it must not
    /// be a request of another protocol.
    public StreamPort {
        if (!ticket.matches("[0-9a-f]{32}")) {
            throw new IllegalArgumentException(
                    "ticket: not valid (expected: 32 hexadecimal digits in lower case)");
        }
        if (address.getPort() == 0) {
            throw new IllegalArgumentException("streamPort: 0 (expected: 1..65535)");
        }
    }

    /// {@return whether this is its ticket} The time taken tells nothing about the ticket.
    public boolean hasTicket(String shown) {
        return MessageDigest.isEqual(
                shown.getBytes(StandardCharsets.UTF_8), ticket.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String toString() {
        return address.toString();
    }
}
