package io.epmesh.daemon;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.Operator;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.core.adoption.PortHolder;
import io.epmesh.gossip.transport.MeshKey;
import java.io.IOException;
import java.util.Optional;

/// What a peer reads and checks before it changes anything.
///
/// @param operator empty without `operator-file`
record Preconditions(Optional<MeshKey> key, Optional<Operator> operator) {
    /// @throws IOException with a sentence for the operator, if the peer cannot start
    static Preconditions check(Configuration configuration, Deadlines deadlines)
            throws IOException, InterruptedException {
        Optional<MeshKey> key =
                configuration.gossip().key().isPresent()
                        ? Optional.of(configuration.gossip().key().get().read())
                        : Optional.empty();
        Optional<Operator> operator =
                configuration.operatorFile().isPresent()
                        ? Optional.of(Operator.read(configuration.operatorFile().get()))
                        : Optional.empty();
        Optional<String> obstacle = PortHolder.obstacle(configuration.epmd(), deadlines);
        if (obstacle.isPresent()) {
            throw new IOException(obstacle.get());
        }
        return new Preconditions(key, operator);
    }
}
