package io.epmesh.gossip.discovery;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Knows addresses where peers may be. It only says where to ask: the key decides who is a peer.
public interface Source {
    /// The usual time between two calls of [#find].
    Duration INTERVAL = Duration.ofSeconds(5);

    /// Returns the addresses, the most promising first. May block; calls never overlap.
    ///
    /// @throws IOException says in a few words what is wrong
    Found find() throws IOException;

    /// What an operator can do if this source fails.
    String advice();

    /// How many turns of [#INTERVAL] may pass between two calls now.
    default int intervals() {
        return 1;
    }

    /// An answer.
    ///
    /// @param warning what is wrong with the source, although it has answered
    record Found(List<InetSocketAddress> addresses, Optional<String> warning) {}
}
