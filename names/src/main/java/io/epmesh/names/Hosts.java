package io.epmesh.names;

import io.epmesh.base.network.Addresses;
import java.net.InetAddress;

/// Tells the kinds of hosts apart by their text.
final class Hosts {
    private Hosts() {}

    /// Whether a host part means the local host on every host.
    static boolean isLoopback(String host) {
        return isLocalhost(host) || host.startsWith("127.") || host.equals("::1");
    }

    /// Whether a host part is a name for loopback, not an address.
    static boolean isLocalhost(String host) {
        return host.equals("localhost") || host.startsWith("localhost.");
    }

    /// Whether a host is an address, not a name.
    static boolean isLiteral(String host) {
        return host.contains(":") || Addresses.parse(host).isPresent();
    }

    static boolean isLoopbackAddress(String address) {
        return Addresses.parseRemote(address).filter(InetAddress::isLoopbackAddress).isPresent();
    }
}
