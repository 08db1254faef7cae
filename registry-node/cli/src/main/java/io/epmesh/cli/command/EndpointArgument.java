package io.epmesh.cli.command;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.Sources;
import io.epmesh.api.config.Syntax;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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
        if (text.chars().allMatch(Character::isDigit)) {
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

    /// Finds the peers to try in turn: those of `EPMESH_PEER`, or loopback at `epmd-port`. Each has
    /// a port.
    public static List<EndpointArgument> ofPeers(Sources sources, Map<String, String> environment)
            throws ConfigurationException {
        String text = environment.get("EPMESH_PEER");
        List<EndpointArgument> given =
                text == null
                        ? List.of(new EndpointArgument(Optional.empty(), Optional.empty()))
                        : parsePeers(text);
        List<EndpointArgument> peers = new ArrayList<>();
        for (EndpointArgument peer : given) {
            peers.add(peer.withPort(sources));
        }
        return peers;
    }

    /// Reads the value of `EPMESH_VIA`. The result has a port.
    public static EndpointArgument ofForwardedPort(String text, Sources sources)
            throws ConfigurationException {
        Optional<EndpointArgument> peer = parseHost(text);
        if (peer.isEmpty()) {
            throw new ConfigurationException(
                    "EPMESH_VIA: '%s' (expected: HOST[:PORT], port 1..65535)".formatted(text));
        }
        return peer.get().withPort(sources);
    }

    private EndpointArgument withPort(Sources sources) throws ConfigurationException {
        return port.isPresent() ? this : new EndpointArgument(host, Optional.of(epmdPort(sources)));
    }

    private static List<EndpointArgument> parsePeers(String text) throws ConfigurationException {
        List<String> items =
                Stream.of(text.split(",")).map(String::strip).filter(it -> !it.isEmpty()).toList();
        List<EndpointArgument> peers =
                items.stream().flatMap(it -> parseHost(it).stream()).toList();
        if (peers.isEmpty() || peers.size() < items.size()) {
            throw new ConfigurationException(
                    ("EPMESH_PEER: '%s' (expected: HOST[:PORT], port 1..65535, or a list of them"
                                    + " with commas)")
                            .formatted(text));
        }
        return peers;
    }

    /// The port at which this host's peer is asked.
    public static int epmdPort(Sources sources) throws ConfigurationException {
        int port =
                sources.value(
                        ConfigurationKey.EPMD_PORT,
                        Integer.toString(Configuration.EPMD_PORT),
                        Syntax.LISTEN_PORT);
        if (port == 0) {
            throw new ConfigurationException("epmd-port: 0 (expected: 1..65535 to ask a peer)");
        }
        return port;
    }
}
