package io.epmesh.node.http;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/// The health of a peer, as a test sets it.
record FakeHealth(AtomicBoolean ready) implements Health {
    @Override
    public CompletionStage<Boolean> isReady() {
        return CompletableFuture.completedFuture(ready.get());
    }

    @Override
    public CompletionStage<String> metrics() {
        return CompletableFuture.completedFuture("up 1\n");
    }
}
