package io.epmesh.addon.dns;

import io.epmesh.core.lookup.DomainNames;
import io.epmesh.core.lookup.HostLocation;
import io.epmesh.core.lookup.HostLocator;
import io.epmesh.core.lookup.HostNodes;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerDescription;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What the mesh knows about host names and their addresses. Used on the thread `dns`.
record HostNames(NameIndex index) {
    /// Finds how to reach a host; empty if the mesh does not know it.
    ///
    /// @param name the host name, in lower case
    Optional<HostLocation> locate(String name) {
        return DomainNames.isHostName(name)
                ? HostLocator.locate(index.peers(name), nodes(name), index.table())
                : Optional.empty();
    }

    boolean isOfPeer(String name) {
        return !index.peers(name).isEmpty();
    }

    Optional<String> nameOf(InetAddress address) {
        List<String> ofPeer =
                index.peer(address.getHostAddress()).map(PeerDescription::hosts).orElse(List.of());
        Stream<String> ofNodes =
                index.at(address).stream()
                        .limit(HostNodes.SAMPLE)
                        .filter(this::hasItsHostPart)
                        .map(node -> node.node().host());
        return DomainNames.byPreference(ofNodes, ofPeer).findFirst();
    }

    private boolean hasItsHostPart(NodeEntry node) {
        String name = DomainNames.lower(node.node().host());
        return node.peer()
                .map(owner -> nodes(name).mayClaim(PeerId.parse(owner), index.peers(name)))
                .orElse(true);
    }

    /// Returns the nodes with this host part. The index holds only the highest-priority entry of
    /// each node name, so a live registration may hide a manually added mapping. If the host has
    /// registrations and is not a peer's, the full table is read instead.
    private HostNodes nodes(String name) {
        HostNodes winners = HostNodes.of(index.onHost(name).stream());
        return isOfPeer(name) || winners.registered().isEmpty()
                ? winners
                : index.onHost(name).stream()
                        .limit(HostNodes.SAMPLE)
                        .map(node -> node.node().host())
                        .distinct()
                        .map(spelling -> HostNodes.of(index.table(), spelling))
                        .reduce(HostNodes.NONE, HostNodes::and);
    }
}
