package io.epmesh.epmd.nodes;

import io.epmesh.epmd.protocol.Registration;
import java.util.Optional;

/// Who a node is, besides its short name.
///
/// @param host the part of its name after the `@`, if the node has reported it
/// @param creation differs between the lives of a name; 0 if another epmd has assigned it
/// @param isVerified whether the node has reported the creation too
public record Identity(Optional<String> host, long creation, boolean isVerified) {
    public static Identity assumed(long creation) {
        return new Identity(Optional.empty(), creation, false);
    }

    public static Identity verified(String host, long creation) {
        return new Identity(Optional.of(host), creation, true);
    }

    /// What a new node's registration says.
    public static Identity of(Registration node) {
        long creation = node.ownCreation().orElse(node.creation());
        return new Identity(node.host(), creation, node.host().isPresent());
    }
}
