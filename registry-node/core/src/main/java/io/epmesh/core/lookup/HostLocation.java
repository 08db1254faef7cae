package io.epmesh.core.lookup;

import io.epmesh.names.NodeEntry;
import java.net.InetAddress;
import java.util.List;

/// Where a host name of the mesh leads, in the hosts file and in DNS alike. Immutable.
public sealed interface HostLocation {
    /// A host with a peer, or one that only registered nodes have as their host part.
    ///
    /// @param addresses at least one; Erlang dials the first
    record Direct(List<InetAddress> addresses) implements HostLocation {}

    /// A container that may be reachable only through its peer's relay. Its name resolves to a
    /// loopback alias, at which this peer answers.
    ///
    /// @param host as in the names of its nodes
    record Relayed(String host) implements HostLocation {}

    /// A host with mappings and no peer. Resolving it to its real address works only if an epmd
    /// runs there and knows the mapped nodes.
    ///
    /// @param nodes the mappings; at least one
    record Mapped(List<NodeEntry> nodes) implements HostLocation {}
}
