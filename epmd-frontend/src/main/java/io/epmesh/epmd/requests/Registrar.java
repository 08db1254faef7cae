package io.epmesh.epmd.requests;

import io.epmesh.epmd.nodes.RegistrationHolder;
import io.epmesh.epmd.protocol.EpmdRequest.Alive2;
import io.epmesh.epmd.protocol.NodeName;

/// Registers the nodes of one [Extension] connection, by the rules of ALIVE2_REQ and in the same
/// table. Called on the event loop.
public interface Registrar {
    /// Whether nodes may register from the connection's source: this host, or one that `Access`
    /// allows.
    ///
    /// @return whether they may; otherwise a claim is refused
    boolean mayRegister();

    /// The name that a node should claim. Containers that share this server may each have a node
    /// with the same short name. The first one gets it, and its *namesakes* register under their
    /// full names, which EPMD's own requests neither list nor find.
    ///
    /// @param name the node's short name
    /// @param host the host part of its full name
    /// @return the short or the full name
    NodeName nameFor(NodeName name, String host);

    /// Claims a name. The owner is notified, at once or within the grace for taken names.
    ///
    /// @param owner the registration ends when it does
    void claim(Alive2 request, RegistrationHolder owner);

    /// Ends the registration of a holder, or its wait for one. Does nothing if it has neither.
    void release(NodeName name, RegistrationHolder owner);
}
