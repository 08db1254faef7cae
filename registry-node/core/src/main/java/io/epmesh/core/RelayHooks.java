package io.epmesh.core;

import io.epmesh.core.epmd.EpmdDirectory;
import io.epmesh.core.session.SessionHooks;
import io.epmesh.core.session.StoppingNodes;
import io.epmesh.epmd.EpmdServer;
import io.epmesh.epmd.requests.Directory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;

/// What a peer asks of the relay add-on. The defaults are those of a peer without it.
public interface RelayHooks {
    default SessionHooks sessions() {
        return new SessionHooks() {};
    }

    default Directory directory(EpmdDirectory plain) {
        return plain;
    }

    /// Opens the relay's port, if the relay is on, and adds it to the peer's description.
    default void start() throws IOException {}

    default void attach(EpmdServer epmd) {}

    /// {@return where other relays reach this one; empty if it is off}
    default Optional<InetSocketAddress> address() {
        return Optional.empty();
    }

    /// Resets the cables to and from hosts that are no longer peers.
    default void resetCablesOf(Set<InetAddress> hosts) {}

    /// Waits, for a few seconds at most, until the nodes that shut down together with this peer
    /// have closed their resumable connections. Must not be called on an event loop.
    default void drain(StoppingNodes nodes) {}

    /// Resets all cables, and makes no new ones.
    default void disconnect() {}

    default void close() {}
}
