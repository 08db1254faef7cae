package io.epmesh.node.report;

import io.epmesh.names.NodeEntry;
import java.util.Optional;

/// Where to connect to reach a node. Immutable.
///
/// @param address address literal or host name
/// @param port 1..65535
/// @param takesStreams whether the client can have a stream to the node instead
public record Endpoint(String address, int port, boolean takesStreams, Outage outage) {
    /// What a client that wants a stream does about a restart of the node's peer. The order is that
    /// of the codes on the wire.
    public enum Outage {
        NONE,
        /// It asks again for a few seconds, and then takes this endpoint.
        THEN_RELAY,
        /// It asks again for a few seconds, and then dials the node itself.
        THEN_DIRECT
    }

    /// The endpoint of a node whose peer runs.
    public Endpoint(String address, int port, boolean takesStreams) {
        this(address, port, takesStreams, Outage.NONE);
    }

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
