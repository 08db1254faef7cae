package io.epmesh.node.cables;

import io.epmesh.relay.CableView;
import io.epmesh.relay.OpenResult;
import io.epmesh.relay.Policy;
import io.epmesh.relay.Relay;
import io.epmesh.relay.RelayLimits;
import io.epmesh.relay.Route;
import io.epmesh.relay.SourceFinder;
import io.epmesh.relay.Treatment;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// The cables of a peer whose relay is off. Nodes on hosts without an epmd still need one, so a
/// relay without a tunnel port starts when the first of them is looked up. Thread-safe.
public final class StandbyRelay implements AutoCloseable {
    private final SourceFinder sources;

    // All three are guarded by this.
    private Optional<Relay> started = Optional.empty();
    private Policy policy = (_, _, _) -> Treatment.OPEN;
    private boolean isClosed;

    /// @param sources finds the node that opened a connection
    public StandbyRelay(SourceFinder sources) {
        this.sources = sources;
    }

    /// Opens a listener, as [Relay#open].
    public synchronized CompletionStage<OpenResult> open(Route route) {
        if (isClosed) {
            return refused("the peer is stopping");
        }
        if (started.isEmpty()) {
            try {
                started = Optional.of(Relay.start(Optional.empty(), RelayLimits.DEFAULTS, sources));
            } catch (IOException e) {
                return refused(e.toString());
            }
            var _ = govern(policy);
        }
        return started.orElseThrow().open(route);
    }

    private static CompletionStage<OpenResult> refused(String reason) {
        return CompletableFuture.completedFuture(new OpenResult.Refused(reason));
    }

    synchronized CompletionStage<Void> govern(Policy newPolicy) {
        policy = newPolicy;
        return started.map(relay -> relay.govern(newPolicy))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    synchronized CompletionStage<List<CableView>> cables() {
        return started.map(Relay::cables)
                .orElseGet(() -> CompletableFuture.completedFuture(List.of()));
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        started.ifPresent(Relay::close);
    }
}
