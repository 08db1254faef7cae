package io.epmesh.addon.relay.api;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Decides whether each cable (a relayed connection) is open, delayed, stalled or reset. Called on
/// the relay's event loop, so it must not block.
@FunctionalInterface
public interface Policy {
    /// The treatment of all cables from one node to another. It must be a pure function of its
    /// arguments, and accept unknown names.
    ///
    /// @param source name of the node that opened the connection, from its listener or handshake
    /// @param target name of the node at the other end
    Treatment between(String source, String target, Span span);

    /// {@return a stage that completes when the relay has applied all currently pending policy
    /// changes}
    default CompletionStage<Void> changesApplied() {
        return CompletableFuture.completedFuture(null);
    }

    /// How much of a connection between two nodes one relay carries.
    enum Span {
        /// Both nodes are connected to this relay.
        WHOLE,
        /// One node is connected to this relay, and the other to a remote relay. Each relay has a
        /// cable with the same source and target names.
        HALF
    }
}
