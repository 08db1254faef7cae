package io.epmesh.epmd;

import io.epmesh.epmd.admission.Access;
import io.epmesh.epmd.admission.EpmdLimits;
import io.epmesh.epmd.protocol.Unsigned;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;

/// How a server listens and what it allows.
///
/// @param port EPMD port, 0..65535; 0 takes a free one
/// @param addresses addresses to listen on; none means all. Loopback is always included
/// @param relaxedCommandCheck allows STOP_REQ, and KILL_REQ while nodes are registered, like epmd's
///   `-relaxed_command_check`; both from this host only
/// @param access what other hosts may do
/// @param replyDelay how long each connection waits before it is read, to simulate a busy server;
///   zero for no delay
/// @param limits what the server tolerates
public record EpmdSettings(
        int port,
        List<InetAddress> addresses,
        boolean relaxedCommandCheck,
        Access access,
        Duration replyDelay,
        EpmdLimits limits) {
    /// @throws IllegalArgumentException if a number is out of its range
    public EpmdSettings {
        Unsigned.u16("port", port);
        addresses = List.copyOf(addresses);
    }
}
