package io.epmesh.doctor;

import io.epmesh.epmd.handshake.HandshakeResult;
import java.net.InetSocketAddress;
import java.util.Optional;

/// How a new node on this host can connect to another one.
public sealed interface NodeRoute {
    /// The node answers.
    ///
    /// @param address its distribution port, or that of a relay
    /// @param isOrdinary whether the system's resolver and the host's epmd lead there
    /// @param encryption what the node speaks
    record Found(InetSocketAddress address, boolean isOrdinary, Encryption encryption)
            implements NodeRoute {}

    /// No new node could connect.
    ///
    /// @param reason a clause that names the node
    record Missing(String reason) implements NodeRoute {}

    /// The encryption at a node's distribution port.
    enum Encryption {
        NONE,

        /// The node uses TLS, and accepts this host's certificate.
        MESH_TLS,

        /// The node uses TLS, and this host has no certificate that the node accepts.
        OTHER_TLS;

        /// What a handshake shows; empty if no node has answered.
        public static Optional<Encryption> of(HandshakeResult handshake) {
            return switch (handshake) {
                case HandshakeResult.Identified node ->
                        Optional.of(node.usesTls() ? MESH_TLS : NONE);
                case HandshakeResult.NotAllowed(boolean tls) -> Optional.of(tls ? MESH_TLS : NONE);
                case HandshakeResult.Encrypted _ -> Optional.of(OTHER_TLS);
                default -> Optional.empty();
            };
        }
    }
}
