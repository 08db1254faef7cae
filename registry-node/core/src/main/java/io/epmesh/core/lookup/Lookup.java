package io.epmesh.core.lookup;

import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import java.net.InetAddress;
import java.util.Optional;

/// An EPMD lookup. An ordinary node asks for a short name, and dials the address that it asked.
///
/// @param registered what a node with this short name has registered with this host's server
/// @param remote the client's address
/// @param local the address of this host that the client asked
public record Lookup(
        NodeName name, Optional<PortInfo> registered, InetAddress remote, InetAddress local) {}
