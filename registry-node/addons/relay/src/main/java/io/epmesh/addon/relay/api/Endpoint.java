package io.epmesh.addon.relay.api;

import io.epmesh.names.NodeEntry;
import java.util.Optional;

/// Where to connect to reach a node. Immutable.
///
/// @param address address literal or host name
/// @param port 1..65535
/// @param takesStreams whether the Erlang client may instead open a stream to the node, that is, a
///   relayed connection that can be resumed
public record Endpoint(String address, int port, boolean takesStreams, Outage outage) {
    /// Tells a client that wants a stream what to do while the target node's peer is restarting.
    /// The ordinals are the codes on the wire.
    public enum Outage {
        NONE,
        /// The client retries the lookup for a few seconds, and then connects to this endpoint.
        THEN_RELAY,
        /// The client retries the lookup for a few seconds, and then connects directly to the node.
        THEN_DIRECT
    }

    /// The endpoint of a node whose peer runs.
    public Endpoint(String address, int port, boolean takesStreams) {
        this(address, port, takesStreams, Outage.NONE);
    }

    /// The endpoint of a node that cannot be reached by a stream.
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
