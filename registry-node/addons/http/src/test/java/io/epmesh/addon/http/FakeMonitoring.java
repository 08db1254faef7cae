package io.epmesh.addon.http;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/// The health of a peer, as a test sets it.
record FakeMonitoring(AtomicBoolean ready) implements Monitoring {
    @Override
    public CompletionStage<Boolean> isReady() {
        return CompletableFuture.completedFuture(ready.get());
    }

    @Override
    public CompletionStage<String> metrics() {
        return CompletableFuture.completedFuture("up 1\n");
    }

    @Override
    public Optional<String> dns() {
        return Optional.of("127.0.0.1:4373");
    }

    @Override
    public String meshName() {
        return "staging";
    }
}
