package io.epmesh.addon.relay;

import io.epmesh.addon.relay.api.CableEntry;
import io.epmesh.addon.relay.api.Gatekeeper;
import io.epmesh.addon.relay.api.Policy;
import io.epmesh.addon.relay.api.Treatment;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/// A relay that only records its policy.
final class FakeRelay implements CableControl {
    volatile boolean on = true;
    volatile boolean broken;
    volatile Policy policy = (_, _, _) -> Treatment.OPEN;
    volatile CompletionStage<MeshCables> mesh =
            CompletableFuture.completedFuture(new MeshCables(List.of(), List.of()));
    volatile CountDownLatch governs = new CountDownLatch(0);

    /// How each policy that this relay received treats a cable from a@h1 to b@h2, in order.
    final List<Treatment> told = new CopyOnWriteArrayList<>();

    final AtomicInteger governed = new AtomicInteger();

    Treatment between(String source, String target) {
        return policy.between(source, target, Policy.Span.HALF);
    }

    @Override
    public long resets(Gatekeeper.Limit limit) {
        return 0;
    }

    @Override
    public boolean isOn() {
        return on;
    }

    @Override
    public CompletionStage<Void> govern(Policy wanted) {
        governed.incrementAndGet();
        if (broken) {
            throw new IllegalStateException("a bug");
        }
        try {
            governs.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        told.add(wanted.between("a@h1", "b@h2", Policy.Span.HALF));
        policy = wanted;
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<List<CableEntry>> cables() {
        return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public CompletionStage<MeshCables> meshCables() {
        return mesh;
    }
}
