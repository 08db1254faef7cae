package io.epmesh.names;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Chooses the peer that checks whether the nodes of a dead peer (their `owner`) are still running.
/// The choice uses rendezvous hashing (Thaler and Ravishankar, 1998), so peers that see the same
/// live peers agree on it, and the work is spread evenly.
public final class Verifier {
    private static final int WITNESSES = 2;

    private Verifier() {}

    /// {@return the peer that verifies the nodes of `owner`}
    public static Optional<PeerId> of(PeerId owner, Snapshot snapshot) {
        return withWitnesses(owner, snapshot).stream().findFirst();
    }

    /// Returns the verifier, followed by up to two witnesses. The witnesses are peers that probe
    /// any nodes that the verifier cannot reach.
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
