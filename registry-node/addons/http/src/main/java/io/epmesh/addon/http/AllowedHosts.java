package io.epmesh.addon.http;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.HostPort;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/// Decides which `Host` and `Origin` are allowed. A page whose host name was made to resolve to
/// loopback (DNS rebinding) sends its own name, and is refused.
///
/// @param configured the address on which the interface listens
record AllowedHosts(InetAddress configured) {

    private static final String HTTP = "http://";

    /// Returns the rule that the headers violate, if any.
    Optional<String> violation(HttpHeaders headers) {
        List<String> hosts = headers.getAll(HttpHeaderNames.HOST);
        if (hosts.size() != 1 || !isAllowed(hosts.getFirst())) {
            return Optional.of(
                    "Host: %s (expected: one, loopback or the configured address)"
                            .formatted(String.join(", ", hosts)));
        }
        return headers.getAll(HttpHeaderNames.ORIGIN).stream()
                .filter(o -> !o.startsWith(HTTP) || !isAllowed(o.substring(HTTP.length())))
                .findFirst()
                .map(origin ->
                        "Origin: %s (expected: http://, loopback or the configured address)"
                                .formatted(origin));
    }

    private boolean isAllowed(String authority) {
        return HostPort.parse(authority).map(HostPort::host).filter(this::isThisHost).isPresent();
    }

    private boolean isThisHost(String host) {
        return Addresses.parse(host)
                .filter(_ -> !host.contains("%"))
                .map(address -> address.isLoopbackAddress() || address.equals(configured))
                .orElseGet(() -> host.equalsIgnoreCase("localhost"));
    }
}
