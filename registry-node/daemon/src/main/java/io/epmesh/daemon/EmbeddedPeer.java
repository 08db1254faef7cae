package io.epmesh.daemon;

import io.epmesh.api.config.Configuration;
import io.epmesh.base.threads.Deadlines;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// A peer that runs on a thread of another command, until the program ends.
///
/// @param http empty if HTTP is off
/// @param exitCode completes if the peer stops earlier
public record EmbeddedPeer(
        int epmdPort, Optional<InetSocketAddress> http, CompletableFuture<Integer> exitCode) {
    /// Starts a peer, and waits until it answers.
    ///
    /// @return empty if it could not start; its log says why
    public static Optional<EmbeddedPeer> start(Configuration configuration) {
        CompletableFuture<Daemon.Ports> up = new CompletableFuture<>();
        CompletableFuture<Integer> exitCode = new CompletableFuture<>();
        Thread.ofPlatform()
                .name("peer")
                .start(() -> {
                    try {
                        exitCode.complete(
                                Daemon.run(configuration, Deadlines.ofThisProcess(), up::complete));
                    } catch (InterruptedException | RuntimeException | Error bug) {
                        exitCode.completeExceptionally(bug);
                    }
                });
        CompletableFuture.anyOf(up, exitCode).join();
        return up.isDone()
                ? Optional.of(new EmbeddedPeer(up.join().epmd(), up.join().http(), exitCode))
                : Optional.empty();
    }
}
