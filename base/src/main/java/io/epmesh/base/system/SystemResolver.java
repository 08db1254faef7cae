package io.epmesh.base.system;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Asks the system's resolver for the host of a mapping. Blocks; any thread.
public final class SystemResolver {
    /// How long to wait for an answer that is not essential. Clients wait longer for a write.
    public static final Duration BRIEFLY = Duration.ofSeconds(1);

    private SystemResolver() {}

    /// {@return the first address of a host, as a literal}
    public static Optional<String> resolve(String host) {
        try {
            return Optional.of(InetAddress.getByName(host).getHostAddress());
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }

    /// {@return a wrapper of `resolver` that treats a host as unknown after the timeout}
    public static Function<String, Optional<String>> within(
            Duration timeout, Function<String, Optional<String>> resolver) {
        return host ->
                CompletableFuture.supplyAsync(
                                () -> resolver.apply(host),
                                Thread.ofPlatform().name("resolve").daemon()::start)
                        .completeOnTimeout(
                                Optional.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS)
                        .join();
    }
}
