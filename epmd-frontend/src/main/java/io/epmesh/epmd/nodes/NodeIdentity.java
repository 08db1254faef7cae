package io.epmesh.epmd.nodes;

import io.epmesh.epmd.protocol.Registration;
import java.util.Optional;

/// The facts that identify a node, besides its short name.
///
/// @param host the part of its name after the `@`, if the node has reported it
/// @param creation tells successive nodes with the same name apart; 0 if it is unknown because
///   another epmd assigned it
/// @param isVerified whether the node itself has reported the creation
public record NodeIdentity(Optional<String> host, long creation, boolean isVerified) {
    public static NodeIdentity assumed(long creation) {
        return new NodeIdentity(Optional.empty(), creation, false);
    }

    public static NodeIdentity verified(String host, long creation) {
        return new NodeIdentity(Optional.of(host), creation, true);
    }

    /// The identity that follows from a node's registration alone, without a probe.
    public static NodeIdentity of(Registration node) {
        long creation = node.ownCreation().orElse(node.creation());
        return new NodeIdentity(node.host(), creation, node.host().isPresent());
    }
}
