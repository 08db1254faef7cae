package io.epmesh.base.system;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Chooses the address at which other hosts reach this one: the source address of its route to the
/// seeds. Call [#find] regularly, since a network may come up late or change.
///
/// If a seed is itself an address of this host on that route's interface, it is preferred, because
/// the other peers connect to it. A VPN that takes over the default route changes nothing, and
/// neither does a new temporary IPv6 address. One thread at a time may call [#find].
public final class ReachableAddress {
    /// The kernel's interfaces and routes, which tests replace.
    interface RoutingTable {
        /// The interface that has an address of this host.
        Optional<String> interfaceOf(InetAddress address);

        /// The address from which this host reaches another one.
        Optional<InetAddress> sourceTo(InetAddress remote);

        /// This host's addresses without loopback and link-local ones, the main one first.
        List<InetAddress> own();
    }

    private static final class SystemRoutingTable implements RoutingTable {
        @Override
        public Optional<String> interfaceOf(InetAddress address) {
            return OwnAddresses.interfaceOf(address);
        }

        @Override
        public Optional<InetAddress> sourceTo(InetAddress remote) {
            return OwnAddresses.sourceTo(remote);
        }

        @Override
        public List<InetAddress> own() {
            return OwnAddresses.nonLoopback();
        }
    }

    private static final int IPV6_NETWORK_BYTES = 8;

    private final Supplier<List<InetAddress>> seeds;
    private final RoutingTable table;
    private InetAddress current;

    /// @param initial the address until [#find] is called
    /// @param seeds the currently known addresses of the hosts to join; may include this host's
    public ReachableAddress(InetAddress initial, Supplier<List<InetAddress>> seeds) {
        this(initial, seeds, new SystemRoutingTable());
    }

    ReachableAddress(InetAddress initial, Supplier<List<InetAddress>> seeds, RoutingTable table) {
        this.current = initial;
        this.seeds = seeds;
        this.table = table;
    }

    /// Finds the current address. Keeps the last one while no other host can be reached.
    public InetAddress find() {
        Map<Boolean, List<InetAddress>> byOwn =
                seeds.get().stream()
                        .filter(address -> !address.isLoopbackAddress())
                        .collect(Collectors.partitioningBy(this::isOwn));
        List<InetAddress> localSeeds = byOwn.getOrDefault(true, List.of());
        List<InetAddress> remoteSeeds = byOwn.getOrDefault(false, List.of());
        if (!remoteSeeds.isEmpty()) {
            choose(candidates(remoteSeeds, localSeeds));
        } else if (!localSeeds.isEmpty()) {
            choose(localSeeds);
        } else if (current.isLoopbackAddress() || !isOwn(current)) {
            choose(table.own());
        }
        return current;
    }

    private void choose(List<InetAddress> candidates) {
        if (!candidates.isEmpty() && !candidates.contains(current)) {
            current = candidates.getFirst();
        }
    }

    private List<InetAddress> candidates(
            List<InetAddress> remoteSeeds, List<InetAddress> localSeeds) {
        List<InetAddress> sources =
                remoteSeeds.stream()
                        .flatMap(address -> table.sourceTo(address).stream())
                        .filter(address -> !address.isLoopbackAddress())
                        .distinct()
                        .toList();
        List<InetAddress> onRoute =
                localSeeds.stream()
                        .filter(it ->
                                sources.stream().anyMatch(source -> shareInterface(it, source)))
                        .toList();
        if (!onRoute.isEmpty()) {
            return onRoute;
        }
        return sources.stream().anyMatch(this::isInCurrentIpv6Network) ? List.of(current) : sources;
    }

    private boolean isInCurrentIpv6Network(InetAddress source) {
        return source instanceof Inet6Address
                && Arrays.mismatch(source.getAddress(), current.getAddress()) >= IPV6_NETWORK_BYTES
                && shareInterface(source, current);
    }

    private boolean shareInterface(InetAddress one, InetAddress other) {
        return one.equals(other) || table.interfaceOf(one).equals(table.interfaceOf(other));
    }

    private boolean isOwn(InetAddress address) {
        return table.interfaceOf(address).isPresent();
    }
}
