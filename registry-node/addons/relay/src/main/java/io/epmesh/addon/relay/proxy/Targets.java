package io.epmesh.addon.relay.proxy;

import java.net.InetAddress;
import java.util.Optional;

/// Finds this host's nodes for connections that arrive from other relays. Called on the relay's
/// event loop, so it must not block.
@FunctionalInterface
public interface Targets {
    /// Looks up the node that the relay at `caller` asked for. Empty if this host has no such node.
    Optional<Target.Direct> find(String target, InetAddress caller);
}
