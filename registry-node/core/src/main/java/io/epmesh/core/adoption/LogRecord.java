package io.epmesh.core.adoption;

import io.epmesh.epmd.protocol.NodeName;

/// A record of the registration log, see [LogCodec].
sealed interface LogRecord {
    /// What follows belongs to this boot of the kernel. Earlier registrations are void.
    record Boot(String id) implements LogRecord {}

    /// The registrations were made at this EPMD port; 0 if the system chose the port.
    record Port(int port) implements LogRecord {}

    /// The node is registered. Replaces earlier records of the name.
    record Held(SavedNode node) implements LogRecord {}

    /// The name is free.
    record Freed(NodeName name) implements LogRecord {}

    /// An upper bound of all creations handed out.
    record Floor(long creation) implements LogRecord {}
}
