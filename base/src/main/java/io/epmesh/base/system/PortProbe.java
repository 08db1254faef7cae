package io.epmesh.base.system;

import static jdk.net.ExtendedSocketOptions.TCP_QUICKACK;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;

/// Checks that a TCP port is open, without giving the listening program a connection. Many C nodes
/// exit if a connection does not complete Erlang's handshake, and a mapping does not say what kind
/// of node it leads to.
///
/// With `TCP_QUICKACK` off, Linux delays the last ACK of the TCP handshake for 200 ms. The probe
/// resets the connection before that, so the listener's `accept` never returns it. If the calling
/// thread is paused for that long, the listener does get a connection.
public final class PortProbe {
    private PortProbe() {}

    /// Probes a port. Does nothing on a system that cannot delay the ACK, such as macOS.
    ///
    /// @throws IOException if the port is closed or unreachable
    public static void check(InetSocketAddress address, Duration timeout) throws IOException {
        try (Socket socket = new Socket()) {
            // Where the option works, a new socket has it on.
            if (socket.supportedOptions().contains(TCP_QUICKACK)
                    && socket.getOption(TCP_QUICKACK)) {
                socket.setOption(TCP_QUICKACK, false);
                socket.setSoLinger(true, 0);
                socket.connect(address, Math.toIntExact(timeout.toMillis()));
            }
        }
    }
}
