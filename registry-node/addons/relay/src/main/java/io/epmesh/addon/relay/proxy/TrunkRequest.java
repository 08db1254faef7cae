package io.epmesh.addon.relay.proxy;

import java.net.InetSocketAddress;

/// A request from one relay to another. [TrunkCodec] defines its bytes.
sealed interface TrunkRequest {
    /// Asks for a cable between two nodes.
    record Join(String source, String target, ConnectMode mode) implements TrunkRequest {}

    /// Asks for the list of cables.
    record ListCables() implements TrunkRequest {}

    /// Asks the remote relay which of its host's nodes opened a connection to this relay. This is
    /// needed when the node uses TLS, which hides its name.
    ///
    /// @param client the node's socket address
    /// @param server the socket address of the relay that asks
    record FindSource(InetSocketAddress client, InetSocketAddress server) implements TrunkRequest {}
}
