package io.epmesh.core.lookup;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/// The address at which a node's epmesh client accepts resumable connections. The core only carries
/// it from the registration to the relay. Immutable.
///
/// @param ticket the secret with which the peer authenticates to the client: 32 hexadecimal digits
public record StreamPort(InetSocketAddress address, String ticket) {
    /// Validates the ticket strictly. The relay sends the ticket before it knows what listens on
    /// the port, so arbitrary text could be used to inject a command into another service.
    public StreamPort {
        if (!ticket.matches("[0-9a-f]{32}")) {
            throw new IllegalArgumentException(
                    "ticket: not valid (expected: 32 hexadecimal digits in lower case)");
        }
        if (address.getPort() == 0) {
            throw new IllegalArgumentException("streamPort: 0 (expected: 1..65535)");
        }
    }

    /// {@return whether `shown` equals the ticket} The comparison takes constant time.
    public boolean hasTicket(String shown) {
        return MessageDigest.isEqual(
                shown.getBytes(StandardCharsets.UTF_8), ticket.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String toString() {
        return address.toString();
    }
}
