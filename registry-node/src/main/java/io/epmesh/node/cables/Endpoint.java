package io.epmesh.node.cables;

import io.epmesh.names.NodeEntry;
import java.util.Optional;

/// Where to connect to reach a node. Immutable.
///
/// @param address address literal or host name
/// @param port 1..65535
/// @param takesStreams whether the client can have a stream to the node instead
public record Endpoint(String address, int port, boolean takesStreams) {
    /// The endpoint of a node to which the client can have no stream.
    public Endpoint(String address, int port) {
        this(address, port, false);
    }

    public Endpoint withoutStreams() {
        return new Endpoint(address, port);
    }

    /// {@return the node's own address and port; empty if it takes no connections}
    public static Optional<Endpoint> of(NodeEntry entry) {
        return entry.port() == 0
                ? Optional.empty()
                : Optional.of(new Endpoint(entry.address(), entry.port()));
    }
}
