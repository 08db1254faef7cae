package io.epmesh.cli.session;

import io.epmesh.api.config.HostFacts;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.api.session.Welcome;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.names.NodeEntry;
import java.util.Optional;

/// Looks up a node whose name a user has typed. A short name means a node of this host, but a peer
/// completes it with its own host, which may be another one.
public final class NodeFinder {
    private NodeFinder() {}

    /// Finds a node by its full or short name. If this host has no node with a short name, the
    /// result is the node of the peer's host.
    public static Optional<NodeEntry> find(MeshClient peer, String node)
            throws MeshClientException {
        Optional<NodeEntry> own = node.contains("@") ? Optional.empty() : byOwnNames(peer, node);
        return own.isPresent() ? own : peer.lookup(node);
    }

    /// Finds the node of this host that has a short name. A peer that connects this host's nodes,
    /// as it does for containers, counts as this host's.
    public static Optional<NodeEntry> findOnThisHost(MeshClient peer, String name)
            throws MeshClientException {
        return isOwn(peer) || peer.welcome().has(Welcome.CONNECT_THROUGH_PEER)
                ? find(peer, name)
                : byOwnNames(peer, name);
    }

    /// Tries each name of this host, unless the peer does that itself.
    private static Optional<NodeEntry> byOwnNames(MeshClient peer, String name)
            throws MeshClientException {
        if (!isOwn(peer)) {
            for (String host : HostFacts.readNames()) {
                Optional<NodeEntry> found = peer.lookup(name + "@" + host);
                if (found.isPresent()) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isOwn(MeshClient peer) {
        return OwnAddresses.contains(peer.address().getAddress());
    }
}
