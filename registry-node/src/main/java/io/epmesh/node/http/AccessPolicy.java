package io.epmesh.node.http;

import io.epmesh.node.config.ConfigurationKey;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Decides which requests on a port reach the [Api].
sealed interface AccessPolicy {
    /// The configuration key of the port, and the name of its thread.
    String key();

    int maxConnectionsPerAddress();

    /// The error response for a request that is not allowed; otherwise empty.
    Optional<Reply> rejection(HttpRequest request);

    /// For programs and browsers on this host, which may use all resources.
    record Local(AllowedHosts hosts, WriteGuard guard) implements AccessPolicy {
        @Override
        public String key() {
            return ConfigurationKey.HTTP.key();
        }

        @Override
        public int maxConnectionsPerAddress() {
            return HttpInterface.MAX_CONNECTIONS;
        }

        @Override
        public Optional<Reply> rejection(HttpRequest request) {
            boolean reads = List.of(HttpMethod.GET, HttpMethod.HEAD).contains(request.method());
            return hosts.violation(request.headers())
                    .or(() -> reads ? Optional.empty() : guard.violation(request.headers()))
                    .map(text -> Reply.error(HttpResponseStatus.FORBIDDEN, text));
        }
    }

    /// For monitoring systems on any host. They get counts but no names, so any `Host` is allowed.
    record Monitoring() implements AccessPolicy {
        private static final Set<String> PATHS = Set.of("/metrics", "/livez", "/readyz");

        @Override
        public String key() {
            return ConfigurationKey.METRICS.key();
        }

        /// One client must not lock out the liveness probe, whose failure restarts the peer.
        @Override
        public int maxConnectionsPerAddress() {
            return HttpInterface.MAX_CONNECTIONS / 4;
        }

        @Override
        public Optional<Reply> rejection(HttpRequest request) {
            String path = new QueryStringDecoder(request.uri()).rawPath();
            return PATHS.contains(path)
                    ? Optional.empty()
                    : Optional.of(
                            Reply.error(
                                    HttpResponseStatus.NOT_FOUND,
                                    path + " (expected: /metrics, /livez or /readyz)"));
        }
    }
}
