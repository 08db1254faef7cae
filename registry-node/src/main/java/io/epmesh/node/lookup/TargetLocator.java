package io.epmesh.node.lookup;

import io.epmesh.base.network.Addresses;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.FullName;
import io.epmesh.names.NameTable;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerDescription;
import io.epmesh.node.local.LocalNode;
import io.epmesh.relay.Place;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/// Finds how a relay reaches a node: on this host at its own addresses, on another host through the
/// relay there or, if there is none, at the address that all nodes use. Thread-safe.
public final class TargetLocator {

    private final Function<String, Optional<LocalNode>> nodes;

    /// Tried before the advertised addresses: loopback works without a network, and some nodes
    /// listen only there.
    private final List<InetAddress> loopbacks;

    /// @param nodes finds this host's registered nodes by short name
    /// @param meshAddresses the loopback addresses that stand for the mesh host
    TargetLocator(Function<String, Optional<LocalNode>> nodes, Set<InetAddress> meshAddresses) {
        this.nodes = nodes;
        Set<InetAddress> own = new LinkedHashSet<>();
        own.add(Addresses.LOOPBACK_V4);
        own.addAll(meshAddresses);
        own.add(Addresses.LOOPBACK_V6);
        this.loopbacks = List.copyOf(own);
    }

    /// The place of a node; empty if it takes no connections or has no address.
    Optional<Place> of(NodeEntry entry, NameTable now) {

        if (now.isOwn(entry)) {
            return here(entry.node(), now).map(Place.class::cast);
        }
        return peer(now, entry)
                .flatMap(TargetLocator::tunnel)
                .<Place>map(Place.Far::new)
                .or(() -> address(entry.address(), entry.port()).map(TargetLocator::near));
    }

    /// The place of a registered node of this host.
    ///
    /// @param node full name; any host part matches a node whose own is only assumed
    Optional<Place.Near> here(FullName node, NameTable now) {
        return nodes.apply(node.toString())
                .or(() -> nodes.apply(node.name()))
                .filter(it -> it.assumed() || it.node().equals(node))
                .filter(it -> it.port() > 0)
                .map(it ->
                        it.address()
                                .flatMap(literal -> address(literal, it.port()))
                                .map(TargetLocator::near)
                                .orElseGet(() -> here(it.port(), now)));
    }

    private Place.Near here(int port, NameTable now) {
        List<InetSocketAddress> all = new ArrayList<>();
        loopbacks.forEach(own -> all.add(new InetSocketAddress(own, port)));

        now.description(now.snapshot().self()).stream()
                .flatMap(self -> self.advertise().stream())
                .flatMap(own -> address(own, port).stream())
                .filter(own -> !all.contains(own))
                .forEach(all::add);
        return new Place.Near(all);
    }

    /// The tunnel ports of the other living peers.
    public static Map<PeerId, InetSocketAddress> tunnels(NameTable now) {
        Map<PeerId, InetSocketAddress> tunnels = new TreeMap<>();
        now.descriptions()
                .forEach((peer, description) -> {
                    if (now.isLiving(peer) && !peer.equals(now.snapshot().self())) {
                        tunnel(description).ifPresent(tunnel -> tunnels.put(peer, tunnel));
                    }
                });
        return tunnels;
    }

    /// The living peer that owns an entry.
    private static Optional<PeerDescription> peer(NameTable now, NodeEntry entry) {
        return entry.peer()
                .filter(_ -> entry.state() == NodeEntry.State.UP)
                .flatMap(id -> now.description(PeerId.parse(id)));
    }

    private static Optional<InetSocketAddress> tunnel(PeerDescription peer) {
        return peer.relayPort() == 0
                ? Optional.empty()
                : address(peer.gossipHost(), peer.relayPort());
    }

    static Place.Near near(InetSocketAddress address) {
        return new Place.Near(List.of(address));
    }

    static Optional<InetSocketAddress> address(String literal, int port) {
        return Addresses.parse(literal)
                .filter(_ -> port != 0)
                .map(it -> new InetSocketAddress(it, port));
    }
}
