package io.epmesh.daemon;

import io.epmesh.base.system.OwnAddresses;
import io.epmesh.core.RelayHooks;
import io.epmesh.core.local.PeerAddresses;
import io.epmesh.core.session.MeshSessions;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.table.NameTable;
import java.net.InetAddress;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Closes the client sessions and relay trunks of hosts that are no longer peers, and the sessions
/// of those that are no longer mapped. Owned by the gossip thread.
///
/// A change of the mesh key does not close trunks, because nodes must stay connected during key
/// rotation.
final class AccessReview {
    private final PeerAddresses peers;
    private final MeshSessions sessions;
    private final RelayHooks relay;
    private Map<PeerId, PeerDescription> last = Map.of();
    private long mappedRemovals;

    AccessReview(PeerAddresses peers, MeshSessions sessions, RelayHooks relay) {
        this.peers = peers;
        this.sessions = sessions;
        this.relay = relay;
    }

    @SuppressWarnings("ReferenceEquality") // the map instance is reused if no peer changed
    void published(NameTable table) {
        Map<PeerId, PeerDescription> now = table.descriptions();
        long removals = table.mappedAddresses().removals();
        if (now == last && removals == mappedRemovals) {
            return;
        }
        mappedRemovals = removals;
        Set<InetAddress> gone =
                last.entrySet().stream()
                        .filter(peer -> !now.containsKey(peer.getKey()))
                        .flatMap(peer -> PeerAddresses.of(peer.getValue()).stream())
                        .filter(it -> !peers.contains(it) && !OwnAddresses.contains(it))
                        .collect(Collectors.toUnmodifiableSet());
        last = now;
        sessions.review();
        if (!gone.isEmpty()) {
            relay.resetCablesOf(gone);
        }
    }
}
