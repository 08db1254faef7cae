package io.epmesh.addon.relay.api;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/// Finds the node that opened a connection, if its first message does not name it. Called on the
/// relay's thread: must return at once, and may answer on any thread.
@FunctionalInterface
public interface SourceFinder {
    /// Looks for the node at the other end of a connection. The connection waits for the answer.
    ///
    /// @param client the node's end
    /// @param server the relay's end
    /// @return the name of the node, within about a second; empty if it is not known
    CompletionStage<Optional<String>> find(InetSocketAddress client, InetSocketAddress server);

    /// Finds the relay to ask instead, if the node is on another host.
    ///
    /// @param client address from which the node connected
    /// @return the trunk port of that host's relay; empty if [#find] is to be asked
    default Optional<InetSocketAddress> relayOf(InetAddress client) {
        return Optional.empty();
    }
}
