package io.epmesh.node.cables;

import io.epmesh.names.NodeEntry;
import java.util.Optional;

/// Where to connect to reach a node. Immutable.
///
/// @param address address literal or host name
/// @param port 1..65535
public record Endpoint(String address, int port) {
    /// {@return the node's own address and port; empty if it takes no connections}
    public static Optional<Endpoint> of(NodeEntry entry) {
        return entry.port() == 0
                ? Optional.empty()
                : Optional.of(new Endpoint(entry.address(), entry.port()));
    }
}
