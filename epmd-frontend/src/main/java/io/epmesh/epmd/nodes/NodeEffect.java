package io.epmesh.epmd.nodes;

import io.epmesh.epmd.protocol.NodeName;
import java.net.InetAddress;

/// An action that the [NodeTable] asks its caller to perform. Effects must be performed in the
/// order in which they are returned. [CheckConnection], [ReadSockets] and [Dial] must each be
/// answered with exactly one [NodeEvent].
public sealed interface NodeEffect {
    /// Publish and save the record, and then give the holder its registration.
    record Grant(RegistrationHolder holder, NodeRecord node) implements NodeEffect {}

    record Refuse(RegistrationHolder holder, Refusal reason) implements NodeEffect {}

    /// Close a connection that no longer holds its name.
    record Dismiss(RegistrationHolder holder) implements NodeEffect {}

    /// Publish and save the record, replacing any earlier record with the same name.
    record Put(NodeRecord node) implements NodeEffect {}

    record Remove(NodeRecord node) implements NodeEffect {}

    record Log(String message) implements NodeEffect {}

    /// Ask the operating system whether the client that holds the name has closed its socket, since
    /// its FIN may have been lost. `claimant` is the connection that waits for the name.
    record CheckConnection(NodeName name, RegistrationHolder holder, RegistrationHolder claimant)
            implements NodeEffect {}

    /// Find a node's listening sockets and the command-line flags of its process. This is
    /// expensive, and may be deferred.
    record Inspect(NodeRecord node) implements NodeEffect {}

    /// List the sockets that listen at a node's port. The list must be read after this effect was
    /// emitted, not taken from an earlier read.
    record ReadSockets(NodeRecord node, long probe) implements NodeEffect {}

    /// Connect to a node's port.
    ///
    /// @param asksName if false, send nothing, so that the node logs nothing
    record Dial(NodeRecord node, long probe, InetAddress address, boolean asksName)
            implements NodeEffect {}
}
