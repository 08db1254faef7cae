package io.epmesh.core.lookup;

import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import java.net.InetAddress;
import java.util.Optional;

/// A lookup of a node, with what is known about the client.
public sealed interface Lookup {
    /// An EPMD lookup. An ordinary node asks for a short name, and dials the address that it asked.
    ///
    /// @param registered what a node with this short name has registered with this host's server
    /// @param remote the client's address
    /// @param local the address of this host that the client asked
    record Epmd(NodeName name, Optional<PortInfo> registered, InetAddress remote, InetAddress local)
            implements Lookup {}

    /// A command or the HTTP interface wants a node's own entry, never a port of the relay.
    ///
    /// @param node a full name, or a short name of this host
    record Entry(String node) implements Lookup {}

    /// A node of this host that runs `epmesh_epmd` is about to connect.
    ///
    /// @param node a full name, or a short name of this host
    record Connect(String node) implements Lookup {}

    /// A client that reaches this peer through a forwarded port, such as an SSH tunnel, asks to be
    /// connected to a node. This works even with the relay off. The result is [Resolution.Direct]
    /// if the node is known, but the relay cannot reach it.
    ///
    /// @param node a full name, or a short name of this host
    record Forward(String node) implements Lookup {}
}
