package io.epmesh.core.lookup;

import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.names.NodeEntry;

/// Where a lookup of a node leads.
public sealed interface Resolution {
    /// The client connects to the entry's address and port.
    record Direct(NodeEntry entry) implements Resolution {}

    /// The client connects to the address to which it sent the lookup, because EPMD's reply for a
    /// short name carries a port but no address.
    record SameHost(PortInfo info) implements Resolution {}

    /// There is no such node, or the client cannot use it or may not know it.
    record Unknown() implements Resolution {}
}
