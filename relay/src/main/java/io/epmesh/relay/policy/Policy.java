package io.epmesh.relay.policy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Decides how cables are treated. Called on the relay's thread, so it must return at once.
@FunctionalInterface
public interface Policy {
    /// The treatment of all cables from one node to another. It must be a pure function of its
    /// arguments, and accept unknown names.
    ///
    /// @param source name of the node that opened the connection, from its route or handshake
    /// @param target name of the node at the other end
    Treatment between(String source, String target, Span span);

    /// {@return completes when the relay follows all changes of policy that are on their way now}
    default CompletionStage<Void> changesApplied() {
        return CompletableFuture.completedFuture(null);
    }

    /// How much of a connection between two nodes one relay carries.
    enum Span {
        /// Both nodes are connected to this relay.
        WHOLE,
        /// A tunnel leads on. The other relay has a cable with the same two names.
        HALF
    }
}
