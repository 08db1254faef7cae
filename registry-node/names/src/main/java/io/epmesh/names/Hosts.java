package io.epmesh.names;

import io.epmesh.base.network.Addresses;
import java.net.InetAddress;

/// Classifies host strings as loopback, name or IP address, without DNS lookups.
public final class Hosts {
    private Hosts() {}

    /// Whether a host part is a loopback name or address, such as `localhost` or 127.0.0.1.
    public static boolean isLoopback(String host) {
        return isLocalhost(host)
                || (host.startsWith("127.") && Addresses.parseLenient(host).isPresent())
                || host.equals("::1");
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
