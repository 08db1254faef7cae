package io.epmesh.names;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Chooses the peer that verifies an orphaned owner's nodes. Peers that see the same living peers
/// choose the same one; owners are spread over all (highest random weight; Thaler, Ravishankar,
/// 1998).
public final class Verifier {
    private static final int WITNESSES = 2;

    private Verifier() {}

    /// {@return the peer that verifies the nodes of `owner`}
    public static Optional<PeerId> of(PeerId owner, Snapshot snapshot) {
        return withWitnesses(owner, snapshot).stream().findFirst();
    }

    /// {@return the verifier, and then the peers that probe the nodes that it cannot reach}
    public static List<PeerId> withWitnesses(PeerId owner, Snapshot snapshot) {
        return snapshot.owners().values().stream()
                .filter(view -> view.phase() == Phase.LIVING)
                .map(OwnerView::id)
                .sorted(
                        Comparator.comparingLong((PeerId peer) -> weight(owner, peer))
                                .thenComparing(Comparator.naturalOrder())
                                .reversed())
                .limit(1 + WITNESSES)
                .toList();
    }

    private static long weight(PeerId owner, PeerId peer) {
        return mix(owner.high() ^ mix(owner.low() ^ mix(peer.high() ^ mix(peer.low()))));
    }

    /// The finalizer of MurmurHash3.
    private static long mix(long value) {
        long mixed = (value ^ (value >>> 33)) * 0xff51afd7ed558ccdL;
        mixed = (mixed ^ (mixed >>> 33)) * 0xc4ceb9fe1a85ec53L;
        return mixed ^ (mixed >>> 33);
    }
}
