package io.epmesh.epmd.handshake;

import io.epmesh.base.system.SocketError;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.OptionalLong;

/// What a distribution port revealed about its node. Immutable.
public sealed interface HandshakeResult {
    /// Whether the node may log each handshake attempt. After the first, check such a node with
    /// [DistributionHandshake#reach].
    default boolean isLogged() {
        return switch (this) {
            case Encrypted _, NotAllowed _ -> true;
            case Identified _, Accepts _, Refused _, OutOfSockets _ -> false;
        };
    }

    /// The node gave its name, which proves that it is alive and runs its schedulers.
    ///
    /// @param fullName `name@host`, exactly one `@`, both parts non-empty, no control characters
    /// @param creation the node's creation, 1..2^32-1; empty if the node does not send it (OTP 22
    ///   and older) or does not know it
    /// @param certificate the one that the node showed; empty if it speaks clear text
    record Identified(String fullName, OptionalLong creation, Optional<X509Certificate> certificate)
            implements HandshakeResult {
        public boolean usesTls() {
            return certificate.isPresent();
        }
    }

    /// The node uses TLS and did not give its name: this peer has no certificate, the node uses
    /// another certificate authority, or its allow list excludes this host. All that is known is
    /// that the node accepts connections.
    record Encrypted() implements HandshakeResult {}

    /// The node rejected the handshake because of its allow list, usually set with
    /// `net_kernel:allow/1`.
    ///
    /// @param usesTls whether the rejection came over TLS, after the node had accepted this host's
    ///   certificate
    record NotAllowed(boolean usesTls) implements HandshakeResult {}

    /// Something accepted the connection but sent no plain challenge before the deadline: a
    /// suspended node, or another program.
    record Accepts() implements HandshakeResult {}

    /// The connection failed or was not established before the deadline.
    ///
    /// @param reason a human-readable message
    record Refused(String reason) implements HandshakeResult {
        /// Whether the port is known to be closed; otherwise the network may be at fault.
        public boolean isPortClosed() {
            return SocketError.CONNECTION_REFUSED.isIn(reason);
        }
    }

    /// No connection was attempted, because this process is out of sockets.
    ///
    /// @param reason the operating system's message
    record OutOfSockets(String reason) implements HandshakeResult {}
}
