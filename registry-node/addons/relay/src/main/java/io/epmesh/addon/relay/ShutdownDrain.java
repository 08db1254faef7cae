package io.epmesh.addon.relay;

import io.epmesh.addon.relay.api.CableEntry;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.core.session.StoppingNodes;
import io.netty.util.concurrent.Ticker;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Delays a peer's shutdown for the nodes that stop at the same time, as when their host shuts
/// down. Owned by the thread that handles the signal.
///
/// The remote end of a stream (a resumable connection) treats the loss of this peer as a restart,
/// and waits to resume. Only this peer can notify it that the node has stopped. The peer serves as
/// usual during the delay, so no traffic pauses.
public final class ShutdownDrain {
    private static final System.Logger LOG = System.getLogger(ShutdownDrain.class.getName());

    /// The delay before the nodes are asked whether they are stopping. A container engine signals
    /// its containers one by one, and this peer may be the first.
    private static final Duration SIGNAL_SPREAD = Duration.ofMillis(250);

    /// The timeout for an answer from the nodes or from the relay.
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(1);

    /// The longest wait for stopping nodes. It leaves time to end the streams and to close before
    /// Docker kills the peer after 10 s.
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(6);

    private static final Duration POLL = Duration.ofMillis(20);

    private final StoppingNodes sessions;
    private final Supplier<CompletionStage<List<CableEntry>>> cables;
    private final Function<Set<String>, CompletionStage<Void>> endStreams;
    private final Ticker clock;
    private final Duration answerTimeout;
    private final Duration drainTimeout;
    private final long began;

    /// The nodes seen since the signal, by name. A node stays here after its session has ended,
    /// unless a new session registers the name.
    private final Map<String, StoppingNodes.Node> nodes = new HashMap<>();

    /// Starts the clock for the drain's timeouts.
    ///
    /// @param cables lists the cables of this peer's relay
    /// @param endStreams ends the streams of the given nodes, so that they cannot be resumed
    public ShutdownDrain(
            StoppingNodes sessions,
            Supplier<CompletionStage<List<CableEntry>>> cables,
            Function<Set<String>, CompletionStage<Void>> endStreams,
            Deadlines deadlines,
            Ticker clock) {
        this.sessions = sessions;
        this.cables = cables;
        this.endStreams = endStreams;
        this.clock = clock;
        this.began = clock.nanoTime();
        this.answerTimeout = deadlines.of("stop", ANSWER_TIMEOUT);
        this.drainTimeout = deadlines.of("stay", DRAIN_TIMEOUT);
    }

    /// Returns when no stopping node has a stream left.
    public void await() throws InterruptedException {
        try {
            if (!withStreams().isEmpty()) {
                clock.sleepMillis(SIGNAL_SPREAD.toMillis());
                askAll();
                awaitStoppingNodes();
            }
        } catch (ExecutionException | TimeoutException e) {
            LOG.log(
                    Level.WARNING,
                    "the ends of stopping nodes were not confirmed ({0}). Other nodes may miss"
                            + " them only after net_ticktime",
                    e.toString());
        }
    }

    private void askAll() throws InterruptedException, ExecutionException, TimeoutException {
        withStreams().values().forEach(StoppingNodes.Node::ask);
        while (nodes.values().stream().anyMatch(StoppingNodes.Node::owesAnswer)
                && isWithin(answerTimeout)) {
            clock.sleepMillis(POLL.toMillis());
        }
    }

    private void awaitStoppingNodes()
            throws InterruptedException, ExecutionException, TimeoutException {
        Set<String> left = stopping();
        if (!left.isEmpty()) {
            LOG.log(Level.INFO, "waiting for nodes that stop too: {0}", String.join(", ", left));
        }
        while (!left.isEmpty() && isWithin(drainTimeout)) {
            nodes.values().forEach(StoppingNodes.Node::ask); // more may begin to stop
            clock.sleepMillis(POLL.toMillis());
            left = stopping();
        }
        if (!left.isEmpty()) {
            LOG.log(
                    Level.WARNING,
                    "ending the connections of nodes that have not stopped within {0} s: {1}. To"
                            + " give them longer, stop them before the peer",
                    drainTimeout.toSeconds(),
                    String.join(", ", left));
            var _ = result(endStreams.apply(left).thenApply(_ -> true));
        }
    }

    private Set<String> stopping()
            throws InterruptedException, ExecutionException, TimeoutException {
        return withStreams().entrySet().stream()
                .filter(it -> it.getValue().stops())
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /// The nodes that have a resumable cable. Stalled cables are ignored, because they would not
    /// pass on the close of a connection.
    private Map<String, StoppingNodes.Node> withStreams()
            throws InterruptedException, ExecutionException, TimeoutException {
        nodes.putAll(sessions.byName());
        Map<String, StoppingNodes.Node> carried = new HashMap<>(nodes);
        carried.keySet()
                .retainAll(
                        result(cables.get()).stream()
                                .map(CableEntry::cable)
                                .filter(it -> it.resumable() && !it.treatment().stalls())
                                .flatMap(it -> Stream.of(it.source(), it.target()))
                                .collect(Collectors.toSet()));
        return carried;
    }

    private <T> T result(CompletionStage<T> stage)
            throws InterruptedException, ExecutionException, TimeoutException {
        return stage.toCompletableFuture().get(answerTimeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    private boolean isWithin(Duration time) {
        return clock.nanoTime() - began < time.toNanos();
    }
}
