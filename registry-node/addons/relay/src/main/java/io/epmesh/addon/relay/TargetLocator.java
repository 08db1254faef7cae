package io.epmesh.addon.relay;

import io.epmesh.addon.relay.proxy.Target;
import io.epmesh.base.network.Addresses;
import io.epmesh.core.local.PeerAddresses;
import io.epmesh.core.lookup.ResolvedHosts;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PublishedNode;
import io.epmesh.names.table.NameTable;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Finds how a relay reaches a node: on this host at its own addresses, on another host through the
/// relay there. It dials the node itself if there is no such relay, or if the node's name asks for
/// another network. Thread-safe.
final class TargetLocator {

    private final Function<String, Optional<PublishedNode>> nodes;

    private final ResolvedHosts resolvedHosts;

    /// Tried before the advertised addresses: loopback works without a network, and some nodes
    /// listen only there.
    private final List<InetAddress> loopbacks;

    /// @param nodes finds this host's registered nodes by short name
    /// @param meshAddresses the loopback addresses that stand for the mesh host
    TargetLocator(
            Function<String, Optional<PublishedNode>> nodes,
            Set<InetAddress> meshAddresses,
            ResolvedHosts resolvedHosts) {
        this.nodes = nodes;
        this.resolvedHosts = resolvedHosts;
        Set<InetAddress> own = new LinkedHashSet<>();
        own.add(Addresses.LOOPBACK_V4);
        own.addAll(meshAddresses);
        own.add(Addresses.LOOPBACK_V6);
        this.loopbacks = List.copyOf(own);
    }

    /// Where the relay connects to reach a node; empty if the node accepts no connections or has no
    /// address.
    Optional<Target> of(NodeEntry entry, NameTable now) {

        if (now.isOwn(entry)) {
            return here(entry.node(), now).map(Target.class::cast);
        }
        if (entry.peer().isEmpty()) {
            return address(entry.address(), entry.port()).map(TargetLocator::near);
        }
        PeerId owner = PeerId.parse(entry.peer().get());
        return now.registration(entry)
                .flatMap(node ->
                        now.description(owner).flatMap(peer -> elsewhere(node, peer, entry)));
    }

    private Optional<Target> elsewhere(PublishedNode node, PeerDescription owner, NodeEntry entry) {
        // A node in a container is reached through the trunk even while its peer is down, because
        // on this host the same address may belong to a different container.
        boolean usesTrunk =
                PeerAddresses.isBehindRelay(node.registeredAddress(owner), owner)
                        || (entry.state() == NodeEntry.State.UP && !namesOtherNetwork(node, owner));
        String direct =
                node.hasOwnAddress()
                        ? PeerAddresses.addressForPeers(node, owner)
                        : resolvedHosts.addressOf(entry);
        return trunk(owner)
                .filter(_ -> usesTrunk)
                .<Target>map(Target.ViaTrunk::new)
                .or(() -> address(direct, node.port()).map(TargetLocator::near));
    }

    /// Whether the node is named by an address of its host at which the trunk does not listen.
    private static boolean namesOtherNetwork(PublishedNode node, PeerDescription owner) {
        Optional<InetAddress> named = PeerAddresses.namedHostAddress(node, owner);
        return named.isPresent() && !named.equals(Addresses.parse(owner.gossipHost()));
    }

    /// The addresses at which the relay reaches a registered node of this host.
    ///
    /// @param node full name; any host part matches if the node's host part is only assumed
    Optional<Target.Direct> here(FullName node, NameTable now) {
        return registered(node)
                .map(it ->
                        it.address()
                                .flatMap(literal -> address(literal, it.port()))
                                .map(TargetLocator::near)
                                .orElseGet(() -> here(it.port(), now.lookup(it.fullName()), now)));
    }

    /// A registered node of this host that takes connections.
    Optional<PublishedNode> registered(FullName node) {
        return nodes.apply(node.toString())
                .or(() -> nodes.apply(node.name()))
                .filter(it -> it.isHostAssumed() || it.fullName().equals(node))
                .filter(it -> it.port() > 0);
    }

    /// The addresses to try for a node that a client looked up at the address `asked`. If the node
    /// runs in a container, the container's address comes first, since its port may not be
    /// published on the host.
    Target.Direct askedAt(String name, InetSocketAddress asked, Predicate<InetAddress> isOwn) {
        Optional<InetSocketAddress> own =
                nodes.apply(name)
                        .flatMap(PublishedNode::address)
                        .flatMap(it -> address(it, asked.getPort()))
                        .filter(it -> !isOwn.test(it.getAddress()));
        return new Target.Direct(Stream.concat(own.stream(), Stream.of(asked)).distinct().toList());
    }

    private Target.Direct here(int port, Optional<NodeEntry> entry, NameTable now) {
        Set<InetSocketAddress> all = new LinkedHashSet<>();
        entry.filter(now::isOwn)
                .flatMap(NodeEntry::localAddress)
                .flatMap(own -> address(own, port))
                .ifPresent(all::add);
        loopbacks.forEach(own -> all.add(new InetSocketAddress(own, port)));

        now.description(now.snapshot().self()).stream()
                .flatMap(self -> self.advertise().stream())
                .flatMap(own -> address(own, port).stream())
                .forEach(all::add);
        return new Target.Direct(List.copyOf(all));
    }

    /// Whether the peer that owns an entry has a relay, even if that peer is down.
    static boolean hasRelay(NodeEntry entry, NameTable now) {
        return entry.peer()
                .map(PeerId::parse)
                .flatMap(now::description)
                .filter(it -> it.relayPort() > 0)
                .isPresent();
    }

    /// The trunk ports of the other living peers.
    static Map<PeerId, InetSocketAddress> trunks(NameTable now) {
        Map<PeerId, InetSocketAddress> trunks = new TreeMap<>();
        now.descriptions()
                .forEach((peer, description) -> {
                    if (now.isLiving(peer) && !peer.equals(now.snapshot().self())) {
                        trunk(description).ifPresent(trunk -> trunks.put(peer, trunk));
                    }
                });
        return trunks;
    }

    private static Optional<InetSocketAddress> trunk(PeerDescription peer) {
        return peer.relayPort() == 0
                ? Optional.empty()
                : address(peer.gossipHost(), peer.relayPort());
    }

    /// A target that tries an address of this host first, and then 127.0.0.1 and 127.0.1.1, to
    /// which a host's own name often resolves.
    static Target.Direct orLoopback(InetAddress address, int port) {
        return new Target.Direct(
                Stream.of(address, Addresses.LOOPBACK_V4, InetAddress.ofLiteral("127.0.1.1"))
                        .distinct()
                        .map(it -> new InetSocketAddress(it, port))
                        .toList());
    }

    static Target.Direct near(InetSocketAddress address) {
        return new Target.Direct(List.of(address));
    }

    static Optional<InetSocketAddress> address(String literal, int port) {
        return Addresses.parse(literal)
                .filter(_ -> port != 0)
                .map(it -> new InetSocketAddress(it, port));
    }
}
