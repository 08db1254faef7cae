package io.epmesh.node.daemon;

import io.epmesh.base.system.OwnAddresses;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.table.NameTable;
import io.epmesh.node.cables.PeerRelay;
import io.epmesh.node.local.PeerAddresses;
import io.epmesh.node.session.server.MeshSessions;
import java.net.InetAddress;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Ends the sessions and tunnels of hosts that are no longer peers. Owned by the gossip thread.
///
/// A new key alone ends no tunnel, since nodes must stay connected while the key is changed.
final class RightsReview {
    private final PeerAddresses peers;
    private final MeshSessions sessions;
    private final PeerRelay relay;
    private Map<PeerId, PeerDescription> last = Map.of();

    RightsReview(PeerAddresses peers, MeshSessions sessions, PeerRelay relay) {
        this.peers = peers;
        this.sessions = sessions;
        this.relay = relay;
    }

    @SuppressWarnings("ReferenceEquality") // the table keeps its map while only nodes change
    void published(NameTable table) {
        Map<PeerId, PeerDescription> now = table.descriptions();
        if (now == last) {
            return;
        }
        Set<InetAddress> gone =
                last.entrySet().stream()
                        .filter(peer -> !now.containsKey(peer.getKey()))
                        .flatMap(peer -> PeerAddresses.of(peer.getValue()).stream())
                        .filter(it -> !peers.contains(it) && !OwnAddresses.contains(it))
                        .collect(Collectors.toUnmodifiableSet());
        last = now;
        sessions.review();
        if (!gone.isEmpty()) {
            relay.resetTunnels(gone);
        }
    }
}
