package io.epmesh.gossip.discovery;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Supplies addresses where peers may be. A source need not be trusted, since the mesh key
/// authenticates each peer.
public interface Source {
    /// The usual time between two calls of [#find].
    Duration INTERVAL = Duration.ofSeconds(5);

    /// Returns the addresses, the most promising first. May block; calls never overlap.
    ///
    /// @throws IOException says in a few words what is wrong
    Found find() throws IOException;

    /// What an operator can do if this source fails.
    String advice();

    /// How many times [#INTERVAL] to wait before the next call of [#find].
    default int intervals() {
        return 1;
    }

    /// The result of [#find].
    ///
    /// @param warning what is wrong with the source, although it has answered
    record Found(List<InetSocketAddress> addresses, Optional<String> warning) {}
}
