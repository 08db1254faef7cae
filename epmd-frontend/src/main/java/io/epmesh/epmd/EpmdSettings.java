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
/// @param creationFloor 32 bits: creations of names that this server has not seen start above it.
///   To make creations rise across restarts, pass the highest one assigned before
/// @param access what other hosts may do
/// @param replyDelay how long each connection waits before it is read, to simulate a busy server;
///   zero for no delay
/// @param limits what the server tolerates
public record EpmdSettings(
        int port,
        List<InetAddress> addresses,
        boolean relaxedCommandCheck,
        long creationFloor,
        Access access,
        Duration replyDelay,
        EpmdLimits limits) {
    /// EPMD's port.
    public static final int DEFAULT_PORT = 4369;

    /// Port 4369 on all addresses, nothing relaxed, no floor, access like epmd, default limits.
    public static final EpmdSettings DEFAULTS =
            new EpmdSettings(
                    DEFAULT_PORT,
                    List.of(),
                    false,
                    0,
                    Access.AS_EPMD,
                    Duration.ZERO,
                    EpmdLimits.DEFAULTS);

    /// @throws IllegalArgumentException if a number is out of its range
    public EpmdSettings {
        Unsigned.u16("port", port);
        Unsigned.u32("creationFloor", creationFloor);
        addresses = List.copyOf(addresses);
    }

    /// The same settings with another port.
    ///
    /// @param newPort 0..65535
    public EpmdSettings withPort(int newPort) {
        return new EpmdSettings(
                newPort, addresses, relaxedCommandCheck, creationFloor, access, replyDelay, limits);
    }

    /// The same settings with other addresses.
    ///
    /// @param newAddresses none means all
    public EpmdSettings withAddresses(List<InetAddress> newAddresses) {
        return new EpmdSettings(
                port, newAddresses, relaxedCommandCheck, creationFloor, access, replyDelay, limits);
    }

    /// The same settings, with STOP_REQ allowed, and KILL_REQ while nodes are registered.
    public EpmdSettings relaxed() {
        return new EpmdSettings(port, addresses, true, creationFloor, access, replyDelay, limits);
    }

    /// The same settings with another creation floor.
    ///
    /// @param floor 32 bits
    public EpmdSettings withCreationFloor(long floor) {
        return new EpmdSettings(
                port, addresses, relaxedCommandCheck, floor, access, replyDelay, limits);
    }

    /// The same settings with other limits.
    ///
    /// @param newLimits what the server tolerates
    public EpmdSettings withLimits(EpmdLimits newLimits) {
        return new EpmdSettings(
                port, addresses, relaxedCommandCheck, creationFloor, access, replyDelay, newLimits);
    }

    /// The same settings for a server that seems busy.
    ///
    /// @param delay how long each connection waits before it is read
    public EpmdSettings withReplyDelay(Duration delay) {
        return new EpmdSettings(
                port, addresses, relaxedCommandCheck, creationFloor, access, delay, limits);
    }

    /// The same settings with other access rules.
    ///
    /// @param newAccess what other hosts may do
    public EpmdSettings withAccess(Access newAccess) {
        return new EpmdSettings(
                port, addresses, relaxedCommandCheck, creationFloor, newAccess, replyDelay, limits);
    }
}
