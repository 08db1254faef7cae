package io.epmesh.epmd.admission;

import java.net.InetAddress;

/// Decides what other hosts may do here; this host may do everything. Called on the event loop for
/// every connection, so it must be quick and must not block.
public interface Access {
    /// An operation that needs permission.
    enum AccessOperation {
        /// Connecting at all, which includes looking up and listing names, and opening a connection
        /// that an `Extension` takes over.
        ASK,
        /// Registering a node.
        REGISTER
    }

    /// Whether a client on another host may perform an operation.
    ///
    /// @param operation the requested operation
    boolean allows(AccessOperation operation, InetAddress remote);

    /// Called when a client was refused. An EPMD connection is then closed without a reply.
    ///
    /// @param operation the refused operation
    void refused(AccessOperation operation, InetAddress remote);
}
