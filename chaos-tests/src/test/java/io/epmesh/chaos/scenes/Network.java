package io.epmesh.chaos.scenes;

import java.util.stream.Stream;

/// A network in which each host has an address.
enum Network {
    /// The network over which the peers gossip.
    LAN("10.213.77.%d"),
    VPN("10.213.88.%d"),
    /// No node can use this network, because the nodes of all scenes have IPv4 distribution.
    IPV6("fd00:213::%d"),
    LOOPBACK("127.0.0.1"),

    /// Debian resolves a host's own name to this address.
    SECOND_LOOPBACK("127.0.1.1");

    private final String pattern;

    Network(String pattern) {
        this.pattern = pattern;
    }

    String address(int host) {
        return pattern.replace("%d", "" + host);
    }

    boolean isLoopback() {
        return this == LOOPBACK || this == SECOND_LOOPBACK;
    }

    /// The network of a connection that has this address at one end.
    static Network of(String address) {
        return Stream.of(LAN, VPN)
                .filter(it -> address.startsWith(it.pattern.replace("%d", "")))
                .findAny()
                .orElse(address.equals(SECOND_LOOPBACK.pattern) ? SECOND_LOOPBACK : LOOPBACK);
    }
}
