package io.epmesh.relay.destination;

import java.util.Optional;

/// Finds this host's nodes for cables that come through the tunnel. Called on the relay's thread,
/// so it must return at once.
@FunctionalInterface
public interface Targets {
    /// Looks up a node by its name in the other relay's route. Empty if this host has no such node.
    Optional<Target.Direct> find(String target);
}
