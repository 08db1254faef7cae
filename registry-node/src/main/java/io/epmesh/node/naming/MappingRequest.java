package io.epmesh.node.naming;

import java.net.InetAddress;
import java.util.Optional;

/// A mapping that a person or program wants to add.
///
/// @param node full name
/// @param host name or address where the node listens; empty: the host of the node's name
/// @param address the IP address of that host, as in a backup; empty: the peer finds it
/// @param port distribution port, 1..65535
/// @param override whether other hosts prefer it to the node's registration
public record MappingRequest(
        FullName node,
        Optional<String> host,
        Optional<String> address,
        int port,
        boolean override) {
    /// Checks the values.
    ///
    /// @throws IllegalArgumentException naming the value and what is allowed
    public MappingRequest {
        host = host.map(it -> new FullName("x", it).host()); // must be valid as a host part
        address = address.map(MappingRequest::canonical);
        Ranges.check("port", port, 1, 0xffff);
    }

    /// {@return the same request with an address}
    public MappingRequest at(String resolved) {
        return new MappingRequest(node, host, Optional.of(resolved), port, override);
    }

    private static String canonical(String address) {
        try {
            return InetAddress.ofLiteral(address).getHostAddress();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "address: '%s' (expected: an IPv4 or IPv6 address)".formatted(address), e);
        }
    }
}
