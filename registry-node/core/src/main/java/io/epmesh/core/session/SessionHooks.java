package io.epmesh.core.session;

import io.epmesh.core.lookup.StreamPort;
import java.net.InetSocketAddress;

/// What the relay adds to the sessions of a peer. Called on their event loop.
public interface SessionHooks {
    /// Adds the handlers of further calls. Called once, at the first session.
    default void addHandlers(Handlers handlers) {}

    /// {@return further feature bits for a client's welcome}
    default long features(Session session) {
        return 0;
    }

    /// Reports that a node with a stream port has registered.
    ///
    /// @param distribution where the node is listed
    /// @return runs when the registration ends
    default Runnable registered(
            String node, InetSocketAddress distribution, StreamPort streamPort) {
        return () -> {};
    }
}
