package io.epmesh.core.adoption;

import static io.epmesh.api.config.ConfigurationKey.DNS;
import static io.epmesh.api.config.ConfigurationKey.HTTP;
import static io.epmesh.api.config.ConfigurationKey.METRICS;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.ListenCheck;
import io.epmesh.base.network.Addresses;
import java.net.InetSocketAddress;
import java.util.Optional;

/// Checks that this peer can start before it ends another epmd, so that no foreseeable failure
/// leaves the host without one.
public final class TakeoverCheck {
    private TakeoverCheck() {}

    /// {@return why the peer would fail after it has ended the epmd, in a sentence}
    public static Optional<String> obstacle(Configuration configuration) {
        if (configuration.epmd().port() == 0) {
            return Optional.of("takeover: epmd-port: 0 (expected: the port of the other epmd)");
        }
        // The peer runs without DNS if the default port is in use.
        Optional<InetSocketAddress> dns =
                configuration.dns().filter(_ -> !configuration.isDefault(DNS));
        return configuration
                .http()
                .flatMap(it -> busy(HTTP, it))
                .or(() -> configuration.metrics().flatMap(it -> busy(METRICS, it)))
                .or(() -> dns.flatMap(it -> busy(DNS, it)));
    }

    private static Optional<String> busy(ConfigurationKey key, InetSocketAddress address) {
        return ListenCheck.failure(key, address)
                .map(reason ->
                        "takeover: %s: cannot listen on %s: %s (expected: a free port)"
                                .formatted(key.key(), Addresses.text(address), reason));
    }
}
