package io.epmesh.addon.http;

import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.Operator;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.HostPort;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Decides which requests on a port reach the [Api].
sealed interface AccessPolicy {
    /// The configuration key of the port, and the name of its thread.
    String key();

    /// Whether another connection from `client` is within the limits. `open` has the remote address
    /// of each open connection.
    boolean hasRoomFor(InetAddress client, Stream<InetAddress> open);

    /// Whether the client may keep its connection. The answer can change at any time.
    default boolean admits(InetAddress client) {
        return true;
    }

    /// Whether the sender of a request may change the mesh, provided that it presents the
    /// operator's token.
    default boolean allowsWrites(InetAddress client, HttpRequest request) {
        return false;
    }

    static boolean reads(HttpRequest request) {
        return List.of(HttpMethod.GET, HttpMethod.HEAD).contains(request.method());
    }

    /// The error response for a request that is not allowed; otherwise empty.
    Optional<Reply> rejection(InetAddress client, HttpRequest request);

    /// For programs and browsers on this host, which may use all resources.
    record Local(AllowedHosts hosts, WriteGuard guard) implements AccessPolicy {
        /// Creates the policy for a bound address. The wildcard address is not accepted as a `Host`
        /// header, because browsers let any web page reach 0.0.0.0.
        static Local of(InetAddress bound, Operator operator) {
            InetAddress host = bound.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : bound;
            return new Local(new AllowedHosts(host), new WriteGuard(operator));
        }

        @Override
        public String key() {
            return ConfigurationKey.HTTP.key();
        }

        @Override
        public boolean hasRoomFor(InetAddress client, Stream<InetAddress> open) {
            return true;
        }

        @Override
        public boolean allowsWrites(InetAddress client, HttpRequest request) {
            return hosts.violation(request.headers()).isEmpty();
        }

        @Override
        public Optional<Reply> rejection(InetAddress client, HttpRequest request) {
            return hosts.violation(request.headers())
                    .map(text -> Reply.error(HttpResponseStatus.FORBIDDEN, text))
                    .or(() ->
                            reads(request) ? Optional.empty() : guard.rejection(request.headers()));
        }
    }

    /// The policy for a port that other hosts can reach. Loopback clients count as local, and other
    /// clients may only read. Anyone may read what the [Monitoring] port serves.
    ///
    /// @param hostNames the values of `host-name`
    /// @param readers which clients may read the mesh
    record Published(Local local, Supplier<List<String>> hostNames, Predicate<InetAddress> readers)
            implements AccessPolicy {
        /// Limits remote clients, so that some connections and event streams remain for local
        /// clients.
        static final int MAX_REMOTE_CONNECTIONS = EventStreams.MAX_STREAMS - 4;

        @Override
        public String key() {
            return local.key();
        }

        /// Clients without read access are accepted only up to half the limit. They can receive
        /// their error response, but cannot lock out permitted readers.
        @Override
        public boolean hasRoomFor(InetAddress client, Stream<InetAddress> open) {
            return client.isLoopbackAddress()
                    || open.filter(it -> !it.isLoopbackAddress()).count()
                            < MAX_REMOTE_CONNECTIONS / (admits(client) ? 1 : 2);
        }

        @Override
        public boolean admits(InetAddress client) {
            return client.isLoopbackAddress() || readers.test(client);
        }

        @Override
        public boolean allowsWrites(InetAddress client, HttpRequest request) {
            return client.isLoopbackAddress() && local.allowsWrites(client, request);
        }

        @Override
        public Optional<Reply> rejection(InetAddress client, HttpRequest request) {
            if (Monitoring.serves(request) && reads(request)) {
                return Optional.empty();
            }
            return client.isLoopbackAddress()
                            && local.hosts().violation(request.headers()).isEmpty()
                    ? local.rejection(client, request)
                    : violation(client, request)
                            .map(text -> Reply.error(HttpResponseStatus.FORBIDDEN, text));
        }

        private Optional<String> violation(InetAddress client, HttpRequest request) {
            if (!admits(client)) {
                return Optional.of(
                        ("%s may not read the mesh (expected: an address that"
                                        + " epmd-allow and mesh-read-allow admit)")
                                .formatted(client.getHostAddress()));
            }
            if (!reads(request)) {
                return Optional.of(
                        "this address is read-only (expected: changes by a command on the peer's"
                                + " host, or over its loopback)");
            }
            String host = String.join(", ", request.headers().getAll(HttpHeaderNames.HOST));
            return HostPort.parse(host).map(HostPort::host).filter(this::isSafe).isPresent()
                    ? Optional.empty()
                    : Optional.of(
                            ("Host: %s (expected: an address, a name without a dot, or one in"
                                            + " host-name)")
                                    .formatted(host));
        }

        /// Whether a `Host` header is safe from DNS rebinding, because an attacker's web site
        /// cannot have this name.
        private boolean isSafe(String host) {
            return !host.contains(".")
                    || Addresses.parse(host).isPresent()
                    || hostNames.get().stream().anyMatch(host::equalsIgnoreCase);
        }
    }

    /// The policy for the metrics port, which any host may use. Its responses contain no node or
    /// host names, so any `Host` header is allowed.
    record Monitoring() implements AccessPolicy {
        private static final Set<String> PATHS = Set.of("/metrics", "/livez", "/readyz");

        static boolean serves(HttpRequest request) {
            return PATHS.contains(new QueryStringDecoder(request.uri()).rawPath());
        }

        @Override
        public String key() {
            return ConfigurationKey.METRICS.key();
        }

        /// One client must not lock out the liveness probe, whose failure restarts the peer.
        @Override
        public boolean hasRoomFor(InetAddress client, Stream<InetAddress> open) {
            return open.filter(client::equals).count() < HttpInterface.MAX_CONNECTIONS / 4;
        }

        @Override
        public Optional<Reply> rejection(InetAddress client, HttpRequest request) {
            String path = new QueryStringDecoder(request.uri()).rawPath();
            return serves(request)
                    ? Optional.empty()
                    : Optional.of(
                            Reply.error(
                                    HttpResponseStatus.NOT_FOUND,
                                    path + " (expected: /metrics, /livez or /readyz)"));
        }
    }
}
