package io.epmesh.relay;

import io.epmesh.relay.destination.ConnectMode;
import java.net.InetSocketAddress;

/// A request from one relay to another. [TunnelCodec] defines its bytes.
sealed interface TunnelRequest {
    /// Asks for a cable between two nodes.
    record Join(String source, String target, ConnectMode purpose) implements TunnelRequest {}

    /// Asks for the list of cables.
    record ListCables() implements TunnelRequest {}

    /// Asks which node of the other host opened a connection to this one, since TLS hides its name.
    ///
    /// @param client the node's end
    /// @param server the end of the relay that asks
    record FindSource(InetSocketAddress client, InetSocketAddress server)
            implements TunnelRequest {}
}
