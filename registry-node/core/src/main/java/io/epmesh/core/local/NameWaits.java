package io.epmesh.core.local;

import io.epmesh.base.threads.Deadlines;
import io.epmesh.epmd.nodes.NodeEvent;
import io.epmesh.epmd.nodes.NodeTimes;
import io.epmesh.epmd.protocol.NodeName;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/// Lets lookups and cables wait for the full name of a new node of this host. Thread-safe.
///
/// @param table takes events for the table of nodes
public record NameWaits(LocalNodes nodes, Consumer<NodeEvent> table, Deadlines deadlines) {
    /// Reports with [NodeEvent.Needed] that a cable needs the node's full name, and waits for the
    /// probe.
    ///
    /// @return completes when the node has answered, within [NodeTimes#CABLE]; at once if it was
    ///   probed before
    public CompletionStage<Void> needed(String name) {
        long millis = deadlines.of(NodeTimes.CABLE).toMillis();
        return await(name, NodeEvent.Needed::new)
                .completeOnTimeout(null, millis, TimeUnit.MILLISECONDS);
    }

    /// Reports with [NodeEvent.Missed] that a lookup failed and may have meant this node, and waits
    /// for the probe for its full name.
    ///
    /// @return completes when the first probe has ended; the caller must limit its wait
    public CompletableFuture<Void> missed(String name) {
        return await(name, NodeEvent.Missed::new);
    }

    private CompletableFuture<Void> await(String name, Function<NodeName, NodeEvent> reason) {
        CompletableFuture<Void> asked = nodes.whenAsked(name);
        if (!asked.isDone()) {
            table.accept(reason.apply(new NodeName(name)));
        }
        return asked;
    }
}
