package io.epmesh.epmd.sockets;

import static io.epmesh.base.network.Addresses.ANY_V4;
import static io.epmesh.base.network.Addresses.ANY_V6;
import static io.epmesh.base.network.Addresses.LOOPBACK_V4;
import static io.epmesh.base.network.Addresses.LOOPBACK_V6;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The sockets to open for a list of addresses, in the order of binding.
///
/// An empty list means one socket for all addresses of both families, and so do `0.0.0.0` and `::`
/// together. `0.0.0.0` is all of IPv4, with `::1`; `::` is all of IPv6, with `127.0.0.1`. For any
/// other list, both loopbacks are bound first, so that this host's nodes can register. A missing
/// loopback, as on hosts without IPv6, is not an error.
public final class ListenPlan {
    /// Whether the server needs a socket in order to start.
    public enum Need {
        /// If binding fails, the server does not start.
        REQUIRED,
        /// If the address is unavailable, the server starts without this socket.
        OPTIONAL,
        /// A fallback, which is bound only if no earlier socket was, and is then required.
        FALLBACK
    }

    /// Which connections a socket accepts.
    public enum Family {
        IPV4,
        IPV6,
        /// IPv4 and IPv6 on one dual-stack socket, as far as the host supports them.
        BOTH
    }

    public record Binding(InetAddress address, Family family, Need need) {
        static Binding of(InetAddress address, Need need) {
            return new Binding(
                    address, address instanceof Inet6Address ? Family.IPV6 : Family.IPV4, need);
        }
    }

    private ListenPlan() {}

    /// The sockets to open for the configured addresses.
    ///
    /// @param supportsIpv6Only whether the transport can set `IPV6_V6ONLY`; if not, `::` covers
    ///   IPv4 too
    public static List<Binding> of(List<InetAddress> addresses, boolean supportsIpv6Only) {
        Set<InetAddress> asked = new LinkedHashSet<>(addresses);
        boolean allOfV4 = asked.contains(ANY_V4);
        boolean allOfV6 = asked.contains(ANY_V6);
        if (asked.isEmpty() || (allOfV6 && (allOfV4 || !supportsIpv6Only))) {
            return List.of(
                    new Binding(ANY_V6, Family.BOTH, Need.OPTIONAL),
                    Binding.of(ANY_V4, Need.FALLBACK));
        }
        List<Binding> plan = new ArrayList<>();
        plan.add(
                allOfV4
                        ? Binding.of(ANY_V4, Need.REQUIRED)
                        : Binding.of(LOOPBACK_V4, Need.OPTIONAL));
        plan.add(Binding.of(allOfV6 ? ANY_V6 : LOOPBACK_V6, Need.OPTIONAL));
        for (InetAddress address : asked) {
            boolean covered =
                    address.equals(LOOPBACK_V4)
                            || address.equals(LOOPBACK_V6)
                            || (address instanceof Inet6Address ? allOfV6 : allOfV4);
            if (!covered) {
                plan.add(Binding.of(address, Need.REQUIRED));
            }
        }
        return List.copyOf(plan);
    }
}
