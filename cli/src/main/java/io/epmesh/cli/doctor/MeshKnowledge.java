package io.epmesh.cli.doctor;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.HostPort;
import io.epmesh.cli.doctor.inspection.Inspector;
import io.epmesh.cli.doctor.inspection.PortOccupant;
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
/// @param peer empty if none answers
record MeshKnowledge(FullName node, Optional<PortOccupant.Peer> peer, Optional<NodeEntry> entry) {
    static MeshKnowledge ask(FullName node, int port, Inspector inspector) {
        return inspector.atPort(port) instanceof PortOccupant.Peer peer
                ? new MeshKnowledge(
                        node, Optional.of(peer), inspector.lookup(port, node.toString()))
                : new MeshKnowledge(node, Optional.empty(), Optional.empty());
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

    /// Whether the node's host part is a mesh host of this peer, so that it may run on any host.
    boolean usesMeshHost() {
        return peer.filter(it -> List.of(it.value("mesh-host").split(",")).contains(node.host()))
                .isPresent();
    }

    /// Whether the node registered from another address than its peer's, where no epmd is expected.
    boolean isInContainer() {
        return entry.isPresent()
                && !isNoContainer()
                && owner().anyMatch(it ->
                        !it.advertise().contains(entry.get().address())
                                && !it.hosts().contains(entry.get().address())
                                && !it.hosts().contains(entry.get().node().host()));
    }

    /// See [Owners#hasOtherAddress].
    boolean hasContainerAddress() {
        return entry.filter(new Owners(peers())::hasOtherAddress).isPresent() && !isNoContainer();
    }

    /// A node that is named by a public address has a foreign address too. It is in no container if
    /// none may register, or if its peer is reached at the same address and has no relay.
    private boolean isNoContainer() {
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

    private Stream<PeerEntry> owner() {
        Optional<String> id = entry.flatMap(NodeEntry::peer);
        return peers().stream().filter(it -> id.equals(Optional.of(it.id())));
    }
}
