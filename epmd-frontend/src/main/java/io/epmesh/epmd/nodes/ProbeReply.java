package io.epmesh.epmd.nodes;

import java.util.OptionalLong;

/// What came of a connection to a node's port.
public sealed interface ProbeReply {
    /// A node has given its name.
    ///
    /// @param creation empty for OTP 22 and older
    record Named(String name, String host, OptionalLong creation) implements ProbeReply {}

    /// Why there is no name.
    enum Unnamed implements ProbeReply {
        /// The node has an allow list or its own TLS, and may have logged the probe.
        DECLINED,
        /// A running program has closed the connection.
        DISCONNECTED,
        /// Only the kernel has accepted it: the node is paused, slow, or waits for its
        /// registration.
        SILENT,
        /// Nothing listens.
        CLOSED,
        /// The host did not answer, like a container that was removed.
        UNREACHABLE,
        /// This process is out of sockets.
        NOT_TRIED
    }
}
