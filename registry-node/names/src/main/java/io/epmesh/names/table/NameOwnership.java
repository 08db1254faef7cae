package io.epmesh.names.table;

import io.epmesh.base.network.Addresses;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerHosts;
import io.epmesh.names.PeerHosts.Host;
import java.util.ArrayList;
import java.util.List;

/// Finds the registrations whose name belongs to another host, such as a copy of `app@h2` that
/// somebody has started on h1. Plain Erlang would never connect to such a *foreign* node, so
/// lookups never return it.
///
/// A host holds its names until it leaves the mesh or is forgotten, also while its peer is down.
///
/// @param held all entries of one full name
record NameOwnership(List<RankedEntry> held, EntryDecoder view) {
    boolean isForeign(RankedEntry one) {
        if (one.ref().owner().isEmpty() || one.entry().node().hasLoopbackHost()) {
            return false;
        }
        PeerId owner = one.ref().owner().get();
        String name = one.entry().node().host();
        List<Host> named = new ArrayList<>(view.hosts().withName(name));
        view.absent().stream().filter(it -> it.names().contains(name)).forEach(named::add);
        if (named.stream().anyMatch(host -> host.peer().equals(owner))) {
            return false;
        }
        // A node may register with the peer of another host, as with several peers in EPMESH_PEER.
        String origin =
                view.registeredAddress(owner, one.ref().key()).orElse(one.entry().address());
        if (hasAddressAsName(one.entry(), origin)
                || named.stream().anyMatch(host -> host.has(origin))) {
            return false;
        }
        List<PeerId> holders = named.stream().map(Host::peer).toList();
        boolean isMapped = held.stream().anyMatch(it -> leadsElsewhere(it, owner, origin));
        return !PeerHosts.mayClaim(owner, holders, isMapped);
    }

    private static boolean hasAddressAsName(NodeEntry node, String origin) {
        return Addresses.parseRemote(node.node().host()).isPresent()
                && node.address().equals(origin);
    }

    /// Whether an entry is a mapping to another host than the one on which a node has registered.
    /// An overriding mapping does not count, because it is meant to have another address.
    private boolean leadsElsewhere(RankedEntry mapping, PeerId owner, String origin) {
        String address = mapping.entry().address();
        if (mapping.ref().owner().isPresent()
                || mapping.override()
                || address.equals(origin)
                || view.isAddressOf(owner, address)) {
            return false;
        }
        // A container, or a host without a peer, is itself the host that its name means. Its
        // address may have changed since the name was resolved for the mapping.
        return mapping.entry().hasExplicitHost() || view.isAddressOf(owner, origin);
    }
}
