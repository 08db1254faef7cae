package io.epmesh.epmd.requests;

import io.epmesh.epmd.nodes.RegistrationHolder;
import io.epmesh.epmd.protocol.EpmdRequest.Alive2;
import io.epmesh.epmd.protocol.NodeName;

/// Registers the nodes of one [Extension] connection, by the rules of ALIVE2_REQ and in the same
/// table. Called on the event loop.
public interface Registrar {
    /// Whether nodes may register from the connection's source, which must be this host or a host
    /// that `Access` allows.
    ///
    /// @return false if [#claim] would be refused for lack of permission
    boolean mayRegister();

    /// The name that a node should claim. Containers that share this server may each have a node
    /// with the same short name. The first node gets the short name. The others register under
    /// their full names, which plain EPMD requests neither list nor find.
    ///
    /// @param name the node's short name
    /// @param host the host part of its full name
    /// @return the short or the full name
    NodeName nameFor(NodeName name, String host);

    /// Asks to register a name. The result is reported at once, or after a short wait if the name
    /// is in use.
    ///
    /// @param owner receives the result, and holds the registration until [#release]
    void claim(Alive2 request, RegistrationHolder owner);

    /// Ends the registration of a holder, or its wait for one. Does nothing if it has neither.
    void release(NodeName name, RegistrationHolder owner);
}
