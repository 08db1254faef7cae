package io.epmesh.core.network;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.Subnet;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.base.system.ReachableAddress;
import io.epmesh.gossip.discovery.JoinTarget;
import io.epmesh.gossip.discovery.MeshNetwork;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Finds the default of `gossip-address`, which is usually the source address of the network path
/// to the hosts in `join`. One thread at a time may use an instance.
///
/// The seed host that all others join has no such path, and its own name may resolve only to
/// loopback. That host listens on its other addresses too, and takes the address to which the first
/// peer connects.
final class DefaultGossipAddress {
    /// How many previously seen peer hosts are used to find the path. Each host costs a routing
    /// table lookup every few seconds.
    private static final int MAX_REMEMBERED_HOSTS = 3;

    private final ReachableAddress reachable;
    private List<InetAddress> seeds = List.of();

    /// The local addresses to which other peers first connected, oldest first, and at most one for
    /// each address family.
    private final List<InetAddress> calledAt = new ArrayList<>();

    DefaultGossipAddress(InetAddress initial) {
        reachable = new ReachableAddress(initial, () -> seeds);
    }

    /// Returns the current address, and tells the network where else to listen.
    InetAddress follow(Configuration configuration, MeshNetwork network) {
        seeds = network.search().namedHosts();
        if (waitsForCallers(configuration)) {
            boolean hasKey = configuration.gossip().key().isPresent();
            List<InetAddress> own = OwnAddresses.nonLoopback();
            network.alsoListenOn(
                    own.stream().filter(it -> hasKey || Subnet.isPrivate(it)).toList());
            calledAt.retainAll(own);
            for (InetAddress address : network.firstCalledAt()) {
                if (own.contains(address)
                        && calledAt.stream().noneMatch(address.getClass()::isInstance)) {
                    calledAt.add(address);
                }
            }
            // Until a peer connects, use the path to the peers known before the restart. That
            // usually avoids a later change of address.
            seeds =
                    calledAt.stream()
                            .findFirst()
                            .map(List::of)
                            .orElseGet(() ->
                                    network.search().rememberedHosts().stream()
                                            .limit(MAX_REMEMBERED_HOSTS)
                                            .toList());
        } else {
            calledAt.clear();
            network.alsoListenOn(List.of());
        }
        return reachable.find();
    }

    /// Returns the default of `advertise`. An Erlang node listens on only one address family, so a
    /// host that peers reach over both IPv4 and IPv6 must advertise both addresses.
    List<InetAddress> forNodes(InetAddress gossip) {
        return calledAt.contains(gossip)
                ? calledAt.stream()
                        .sorted(Comparator.comparing(Inet6Address.class::isInstance))
                        .toList()
                : List.of(gossip);
    }

    private boolean waitsForCallers(Configuration configuration) {
        List<JoinTarget> join = configuration.gossip().join();
        if (!seeds.isEmpty()) {
            return seeds.stream().allMatch(InetAddress::isLoopbackAddress);
        }
        return join.stream().allMatch(it -> configuration.host().names().contains(it.label()));
    }
}
