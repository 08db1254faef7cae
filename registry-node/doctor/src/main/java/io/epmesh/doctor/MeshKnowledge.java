package io.epmesh.doctor;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.HostPort;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.inspection.PortOccupant;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What this host's peer knows about a node. Immutable.
///
/// @param peer this host's peer; empty if it does not answer
record MeshKnowledge(FullName node, Optional<PortOccupant.Peer> peer, Optional<NodeEntry> entry) {
    static MeshKnowledge ask(FullName node, Inspector inspector) {
        return inspector.atPort(inspector.epmdPort()) instanceof PortOccupant.Peer peer
                ? new MeshKnowledge(node, Optional.of(peer), inspector.lookup(node.toString()))
                : new MeshKnowledge(node, Optional.empty(), Optional.empty());
    }

    MeshKnowledge with(Optional<NodeEntry> other) {
        return new MeshKnowledge(node, peer, other);
    }

    List<PeerEntry> peers() {
        return peer.map(PortOccupant.Peer::peers).orElse(List.of());
    }

    /// The name server of this host's peer.
    Optional<InetSocketAddress> dns() {
        return peer.flatMap(PortOccupant.Peer::dns);
    }

    boolean isMapped() {
        return hasSource(NodeEntry.Source.MAPPING);
    }

    /// Whether this host's peer has an open connection from the node, which proves that it runs.
    boolean isRegisteredHere() {
        return hasSource(NodeEntry.Source.LIVE) && owner().anyMatch(PeerEntry::self);
    }

    /// Whether the node's host part is listed in the peer's `mesh-host` setting. Such a name is
    /// virtual, so the node may run on any host.
    boolean usesMeshHost() {
        return peer.filter(it -> List.of(it.value("mesh-host").split(",")).contains(node.host()))
                .isPresent();
    }

    /// Whether the node registered from another address than its peer's, where no epmd is expected.
    boolean isInContainer() {
        return hasContainerAddress() && owner().noneMatch(it -> it.hosts().contains(node.host()));
    }

    /// Whether the node's address is not one of its peer's, and may belong to a container.
    boolean hasContainerAddress() {
        return entry.filter(new NodeOwners(peers())::hasOtherAddress).isPresent()
                && !isContainerRuledOut();
    }

    /// Rules out a container for a node whose address differs from its peer's, which also happens
    /// if the node is named by a public address. True if the node's peer is local and accepts only
    /// local registrations, or if that peer gossips at the node's address and has no relay.
    private boolean isContainerRuledOut() {
        boolean isLocalOnly =
                peer.filter(it -> it.value("register-allow").equals("local")).isPresent();
        return (isRegisteredHere() && isLocalOnly)
                || (owner().allMatch(it -> it.relayPort() == 0)
                        && gossipOfOwner().map(InetSocketAddress::getAddress).equals(address()));
    }

    /// Where the mesh says that the node listens.
    Optional<InetAddress> address() {
        return entry.flatMap(it -> Addresses.parseRemote(it.address()));
    }

    Optional<InetSocketAddress> gossipOfOwner() {
        return owner().findFirst().flatMap(it -> HostPort.parseAddress(it.gossipAddress()));
    }

    /// The peer with which the node has registered, or otherwise the one on the host in its name.
    Optional<PeerEntry> peerOfHost() {
        return owner().findFirst()
                .or(() ->
                        peers().stream()
                                .filter(it ->
                                        it.state() != PeerEntry.State.LEFT
                                                && it.hosts().contains(node.host()))
                                .min(Comparator.comparing(PeerEntry::state)));
    }

    private boolean hasSource(NodeEntry.Source source) {
        return entry.filter(it -> it.source() == source).isPresent();
    }

    Stream<PeerEntry> owner() {
        Optional<String> id = entry.flatMap(NodeEntry::peer);
        return peers().stream().filter(it -> id.equals(Optional.of(it.id())));
    }
}
