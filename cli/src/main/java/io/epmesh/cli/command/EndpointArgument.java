package io.epmesh.cli.command;

import io.epmesh.base.network.Addresses;
import io.epmesh.node.config.Configuration;
import io.epmesh.node.config.ConfigurationException;
import io.epmesh.node.config.ConfigurationKey;
import io.epmesh.node.config.Sources;
import io.epmesh.node.config.Syntax;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// A host and a port, as `HOST:PORT`, `[ADDRESS]:PORT`, or with one of them left out.
///
/// @param host name or address literal, if given
/// @param port 1..65535, if given
public record EndpointArgument(Optional<String> host, Optional<Integer> port) {
    /// Matches an IPv6 address whose scope is an interface name, such as `fe80::1%eth0`. Such an
    /// address is rejected, because the name means nothing on other hosts.
    private static final Pattern NAMED_SCOPE = Pattern.compile(".*:.*%.*\\D.*");

    /// Reads `[HOST:]PORT`.
    static Optional<EndpointArgument> parsePort(String text) {
        if (text.matches("[0-9]{1,5}")) {
            return Syntax.port(text, 1)
                    .map(it -> new EndpointArgument(Optional.empty(), Optional.of(it)));
        }
        return parseHost(text).filter(address -> address.port().isPresent());
    }

    /// Reads `HOST[:PORT]`.
    public static Optional<EndpointArgument> parseHost(String text) {
        return Syntax.toDial(text)
                .filter(it -> !NAMED_SCOPE.matcher(it.host()).matches())
                .map(it -> new EndpointArgument(Optional.of(it.host()), it.port()));
    }

    /// Finds the peer to ask: `EPMESH_PEER`, or loopback at `epmd-port`.
    public static EndpointArgument ofPeer(Sources sources, Map<String, String> environment)
            throws ConfigurationException {
        String text = environment.get("EPMESH_PEER");
        Optional<EndpointArgument> given = Optional.empty();
        if (text != null) {
            // Kubernetes gives an IPv6 hostIP without brackets.
            boolean isBareIpv6 = text.matches("[^\\[]*:.*") && Addresses.parse(text).isPresent();
            given = parseHost(isBareIpv6 ? "[" + text + "]" : text);
            if (given.isEmpty()) {
                throw new ConfigurationException(
                        "EPMESH_PEER: '%s' (expected: HOST[:PORT], port 1..65535)".formatted(text));
            }
        }
        Optional<Integer> port = given.flatMap(EndpointArgument::port);
        if (port.isEmpty()) {
            int configured =
                    sources.value(
                            ConfigurationKey.EPMD_PORT,
                            Integer.toString(Configuration.EPMD_PORT),
                            Syntax.LISTEN_PORT);
            if (configured == 0) {
                throw new ConfigurationException("epmd-port: 0 (expected: 1..65535 to ask a peer)");
            }
            port = Optional.of(configured);
        }
        return new EndpointArgument(given.flatMap(EndpointArgument::host), port);
    }
}
