package io.epmesh.core.adoption;

import static io.epmesh.api.config.ConfigurationKey.DNS;
import static io.epmesh.api.config.ConfigurationKey.HTTP;
import static io.epmesh.api.config.ConfigurationKey.METRICS;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.ListenCheck;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.ListeningSockets;
import io.epmesh.epmd.handshake.DistributionHandshake;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/// Checks that this peer can start before it ends another epmd, so that no foreseeable failure
/// leaves the host without one.
public sealed interface TakeoverCheck {
    /// The takeover can go ahead.
    ///
    /// @param takeover ends the other epmd
    /// @param imported that epmd's registrations; empty if no epmd runs
    /// @param found whether an epmd runs
    record Ready(Takeover takeover, List<SavedNode> imported, boolean found)
            implements TakeoverCheck {
        /// Suspends the other epmd, and returns copies of its listening sockets for this peer to
        /// serve. The list is empty if the sockets cannot be shared. That epmd then keeps running
        /// until [#end] frees the port.
        public List<Integer> sockets(List<InetAddress> addresses) throws InterruptedException {
            return found ? takeover.shareSockets(addresses) : List.of();
        }

        /// Ends the other epmd. Returns a sentence that says why, if that fails.
        public Optional<String> end() throws InterruptedException {
            return found ? takeover.end().map(TakeoverCheck::sentence) : Optional.empty();
        }
    }

    /// The takeover is not possible, and nothing was changed.
    record Refused(String sentence) implements TakeoverCheck {}

    static TakeoverCheck prepare(Configuration configuration, DistributionHandshake handshake) {
        Optional<String> obstacle = obstacle(configuration);
        if (obstacle.isPresent()) {
            return new Refused(obstacle.get());
        }
        Takeover takeover =
                new Takeover(
                        configuration.epmd().port(),
                        ListeningSockets::read,
                        handshake,
                        configuration.epmd()::mayProbe);
        return switch (takeover.inspect()) {
            case Takeover.Found.Nothing() -> new Ready(takeover, List.of(), false);
            case Takeover.Found.Epmd(List<SavedNode> nodes) -> new Ready(takeover, nodes, true);
            case Takeover.Found.Foreign(String reason) -> new Refused(sentence(reason));
        };
    }

    private static String sentence(String reason) {
        return "takeover: cannot take over the epmd port: " + reason;
    }

    /// {@return why the peer would fail after it has ended the epmd, in a sentence}
    static Optional<String> obstacle(Configuration configuration) {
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
