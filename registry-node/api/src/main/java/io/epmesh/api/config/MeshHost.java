package io.epmesh.api.config;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A virtual host name, as in `x@mesh`, for nodes that may run on any host, and the loopback
/// addresses that it resolves to. Immutable.
///
/// @param names the short name, optionally followed by a dotted name; never empty
/// @param addresses the addresses of each name, from the hosts file; never empty
public record MeshHost(List<String> names, Map<String, List<InetAddress>> addresses) {
    public MeshHost {
        names = List.copyOf(names);
        addresses = Map.copyOf(addresses);
    }

    /// {@return the names of each address, in the order of [#names]}
    public Map<InetAddress, List<String>> namesByAddress() {
        Map<InetAddress, List<String>> byAddress = new LinkedHashMap<>();
        for (String name : names) {
            for (InetAddress address : addresses.getOrDefault(name, List.of())) {
                byAddress.computeIfAbsent(address, _ -> new ArrayList<>()).add(name);
            }
        }
        return byAddress;
    }
}
