package io.epmesh.addon.relay;

import io.epmesh.addon.relay.proxy.Target;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.names.FullName;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Keeps other hosts and containers away from nodes that listen only on loopback, as they would be
/// without a relay.
///
/// @param meshHosts the names of the mesh host, whose nodes are meant to be reached that way
record LoopbackGuard(List<String> meshHosts) {
    private static final boolean IS_LINUX = System.getProperty("os.name", "").equals("Linux");

    /// Replaces the loopback addresses of a node with other addresses of this host, at which it is
    /// reached if it listens on all. Empty if there are none. The order stays as it is, because a
    /// later address may be that of a NAT, and lead elsewhere.
    Optional<Target.Direct> fromOutside(FullName node, Target.Direct place) {
        if (meshHosts.contains(node.host())
                || place.addresses().stream().noneMatch(LoopbackGuard::isLoopback)) {
            return Optional.of(place);
        }
        List<InetSocketAddress> substitutes = substitutes(place);
        List<InetSocketAddress> all =
                place.addresses().stream()
                        .flatMap(it -> isLoopback(it) ? substitutes.stream() : Stream.of(it))
                        .distinct()
                        .toList();
        return all.isEmpty() ? Optional.empty() : Optional.of(new Target.Direct(all));
    }

    private static List<InetSocketAddress> substitutes(Target.Direct place) {
        int port = place.addresses().getFirst().getPort();
        List<InetSocketAddress> others = new ArrayList<>();
        if (IS_LINUX
                && place.addresses().stream()
                        .anyMatch(it -> it.getAddress() instanceof Inet4Address)) {
            others.add(new InetSocketAddress(Target.Direct.UNUSED_LOOPBACK, port));
        }
        Set<Class<?>> families = new HashSet<>();
        for (InetAddress own : OwnAddresses.nonLoopback()) {
            if (families.add(own.getClass())) {
                others.add(new InetSocketAddress(own, port));
            }
        }
        return others;
    }

    /// Applies [#fromOutside(FullName, Target.Direct)] if this relay dials the node itself.
    Route fromOutside(Route found) {
        return found instanceof Route.ViaRelay(var node, Target.Direct place, var info)
                ? fromOutside(node, place)
                        .<Route>map(it -> new Route.ViaRelay(node, it, info))
                        .orElse(Route.UNKNOWN)
                : found;
    }

    private static boolean isLoopback(InetSocketAddress address) {
        return address.getAddress().isLoopbackAddress() || address.getAddress().isAnyLocalAddress();
    }
}
