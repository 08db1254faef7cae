package io.epmesh.epmd;

import java.net.InetSocketAddress;

/// The outcome of starting a server.
public sealed interface StartResult {
    /// The server listens.
    ///
    /// @param server to be closed by the caller
    record Started(EpmdServer server) implements StartResult {}

    /// Another program, most likely an epmd, has the port. Nothing is left open.
    ///
    /// @param address the address that is in use
    record AddressInUse(InetSocketAddress address) implements StartResult {}

    /// The server cannot listen on an address. Nothing is left open.
    ///
    /// @param reason what the system says
    record CannotListen(InetSocketAddress address, String reason) implements StartResult {}
}
