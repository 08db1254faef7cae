package io.epmesh.epmd.nodes;

import io.epmesh.epmd.protocol.NodeName;
import java.net.InetAddress;

/// What the [NodeTable] wants done, in this order. Each request must get its one [Event].
public sealed interface Effect {
    /// Publish and save the record, and then give the holder its registration.
    record Grant(RegistrationHolder holder, NodeRecord node) implements Effect {}

    record Refuse(RegistrationHolder holder, Refusal reason) implements Effect {}

    /// Close a connection that no longer holds its name.
    record Dismiss(RegistrationHolder holder) implements Effect {}

    /// Publish and save the record, in place of the last one of its name.
    record Put(NodeRecord node) implements Effect {}

    record Remove(NodeRecord node) implements Effect {}

    record Log(String message) implements Effect {}

    /// Ask the system whether the holder's client has closed, since its FIN may be lost.
    record CheckConnection(NodeName name, RegistrationHolder holder, RegistrationHolder rival)
            implements Effect {}

    /// Find a node's sockets and the flags of its process. That is costly, and may be put off.
    record Inspect(NodeRecord node) implements Effect {}

    /// List the sockets at a node's port, as they are after this step.
    record Look(NodeRecord node, long probe) implements Effect {}

    /// Connect to a node's port.
    ///
    /// @param asksName if false, send nothing, so that the node logs nothing
    record Dial(NodeRecord node, long probe, InetAddress address, boolean asksName)
            implements Effect {}
}
