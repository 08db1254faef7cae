package io.epmesh.node.session;

import io.epmesh.node.cables.Endpoint;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/// Finds the address at which the client of one session can reach a node.
@FunctionalInterface
interface EndpointFinder {
    /// Looks up a node.
    ///
    /// @param node a full name, or a short name of this host
    /// @param family of the addresses that the client can use
    /// @return where to connect; empty if no such node exists or is reachable
    /// @throws IllegalArgumentException if `node` is invalid
    CompletionStage<Optional<Endpoint>> to(String node, Request.Family family);
}
