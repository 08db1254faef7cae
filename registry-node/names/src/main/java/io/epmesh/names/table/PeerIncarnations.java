package io.epmesh.names.table;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot.OwnerView;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/// Remembers the incarnation in which each other peer was last seen alive. Confined to the gossip
/// thread.
///
/// Comparing two successive name tables cannot distinguish a restart from a healed partition. A
/// restarted peer shows its new incarnation while it is still marked dead, and is marked alive only
/// later, when its entries have arrived.
public final class PeerIncarnations {
    private final Map<PeerId, Long> incarnations = new HashMap<>();

    public PeerIncarnations() {}

    void seenAlive(OwnerView peer) {
        incarnations.put(peer.id(), peer.heartbeat().incarnation());
    }

    /// Whether the peer has kept running since it was last seen alive.
    boolean continues(OwnerView peer) {
        return Objects.equals(incarnations.get(peer.id()), peer.heartbeat().incarnation());
    }

    void forget(PeerId peer) {
        incarnations.remove(peer);
    }
}
