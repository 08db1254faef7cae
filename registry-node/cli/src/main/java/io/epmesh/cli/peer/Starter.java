package io.epmesh.cli.peer;

import io.epmesh.api.config.Configuration;

/// Runs a peer.
@FunctionalInterface
public interface Starter {
    /// Runs a peer until it stops, and returns the program's exit code.
    ///
    /// @throws Exception on a bug; problems in the environment are logged, and give an exit code
    int run(Configuration configuration) throws Exception;
}
