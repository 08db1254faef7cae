package io.epmesh.node.lookup;

import io.epmesh.names.NodeEntry;
import java.net.InetAddress;
import java.util.List;

/// Where a host name of the mesh leads, in the hosts file and in DNS alike. Immutable.
public sealed interface HostRoute {
    /// A host with a peer, or one that only registered nodes have as their host part.
    ///
    /// @param addresses at least one; Erlang dials the first
    record Direct(List<InetAddress> addresses) implements HostRoute {}

    /// A container that only the relay of its peer is sure to reach. It gets an alias.
    ///
    /// @param host as in the names of its nodes
    record Relayed(String host) implements HostRoute {}

    /// A host with mappings and no peer. Its address only helps if an epmd there knows its nodes.
    ///
    /// @param nodes at least one
    record Mapped(List<NodeEntry> nodes) implements HostRoute {}
}
