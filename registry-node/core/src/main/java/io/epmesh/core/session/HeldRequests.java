package io.epmesh.core.session;

import io.epmesh.api.report.Staleness;
import io.epmesh.api.session.Frame;
import io.epmesh.core.mesh.Mesh;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/// The requests of one session that wait for [Mesh#catchUp]. They are not in flight yet, so that
/// they do not delay the session's lookups. Owned by the event loop of its channel.
final class HeldRequests {
    /// The size limit of the queue, which has room for the thousand requests that an Erlang client
    /// may have outstanding.
    private static final int MAX_BYTES = 256 << 10;

    /// The approximate memory use of a queued request, without its body.
    private static final int OVERHEAD_BYTES = 128;

    private final Mesh mesh;
    private final SessionOutput output;
    private final Queue<Held> queue = new ArrayDeque<>();
    private int bytes;

    private record Held(
            Frame frame, CompletableFuture<Optional<Staleness>> caughtUp, Runnable start) {
        int bytes() {
            return OVERHEAD_BYTES + frame.body().remaining();
        }
    }

    HeldRequests(Mesh mesh, SessionOutput output) {
        this.mesh = mesh;
        this.output = output;
    }

    /// @param start run now if there is nothing to wait for, otherwise by [#startNext]
    /// @param ready called on any thread when the wait is over
    void add(Frame frame, Runnable start, Runnable ready) {
        output.announceDelay(frame.request(), mesh.slowestLink());
        Held held = new Held(frame, mesh.catchUp().toCompletableFuture(), start);
        if (queue.isEmpty() && held.caughtUp().isDone()) {
            start(held);
        } else {
            queue.add(held);
            bytes += held.bytes();
            var _ = held.caughtUp().whenComplete((_, _) -> ready.run());
        }
    }

    /// Whether the oldest request has finished waiting.
    boolean hasReady() {
        return !queue.isEmpty() && queue.element().caughtUp().isDone();
    }

    void startNext() {
        Held held = queue.remove();
        bytes -= held.bytes();
        start(held);
    }

    /// Whether the queue has reached its size limit. The session must then stop reading requests.
    boolean isFull() {
        return bytes >= MAX_BYTES;
    }

    private void start(Held held) {
        held.caughtUp().join().ifPresent(it -> output.warn(held.frame().request(), it));
        held.start().run();
    }
}
