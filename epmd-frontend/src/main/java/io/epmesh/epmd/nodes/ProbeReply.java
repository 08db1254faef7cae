package io.epmesh.epmd.nodes;

import java.util.OptionalLong;

/// The result of connecting to a node's distribution port to ask for its name.
public sealed interface ProbeReply {
    /// A node has given its name.
    ///
    /// @param creation empty for OTP 22 and older
    record Named(String name, String host, OptionalLong creation) implements ProbeReply {}

    /// The reason why the probe did not get a name.
    enum Unnamed implements ProbeReply {
        /// The node refused the probe because it has an allow list or uses TLS, and may have logged
        /// that.
        DECLINED,
        /// A running program has closed the connection.
        DISCONNECTED,
        /// The kernel accepted the connection, but the node did not respond. It is paused, slow, or
        /// still waiting for the reply to its registration.
        SILENT,
        /// Nothing listens at the port.
        CLOSED,
        /// The host did not answer, like a container that was removed.
        UNREACHABLE,
        /// This process is out of sockets.
        NOT_TRIED
    }
}
