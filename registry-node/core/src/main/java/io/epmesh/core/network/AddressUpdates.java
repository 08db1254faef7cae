package io.epmesh.core.network;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.network.HostPort;
import io.epmesh.gossip.Changes;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.gossip.discovery.AddressBook;
import io.epmesh.names.PeerDescription;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Tells the [AddressBook] where the peers of a snapshot listen, and which of them are gone. Owned
/// by the thread that publishes the snapshots.
final class AddressUpdates {
    private Map<PeerId, OwnerView> before = Map.of();

    void update(Snapshot snapshot, Changes changes, AddressBook book) {
        Map<PeerId, OwnerView> owners = snapshot.owners();
        for (Map.Entry<PeerId, Set<Key>> changed : changes.entries().entrySet()) {
            OwnerView owner = owners.get(changed.getKey());
            if (owner != null && changed.getValue().contains(PeerDescription.KEY)) {
                Optional.ofNullable(owner.entries().get(PeerDescription.KEY))
                        .flatMap(AddressUpdates::addressIn)
                        .ifPresent(it -> book.learn(owner.id(), incarnation(owner), it));
            }
        }
        // A peer that is leaving keeps all addresses. Otherwise peers that stop together with
        // leave-on-stop would all drop each other, and not meet again after their restart.
        if (!is(Phase.LEFT, owners.get(snapshot.self()))) {
            changes.owners().forEach(peer -> updateDeparture(peer, owners.get(peer), book));
        }
        before = owners;
    }

    /// Only a peer that is not living can be forgotten, so one that was living has left by itself.
    private void updateDeparture(PeerId peer, @Nullable OwnerView owner, AddressBook book) {
        if (owner == null) {
            book.purged(peer);
        } else if (owner.phase() == Phase.LEFT) {
            Optional<InetSocketAddress> address = addressIn(owner.description());
            if (is(Phase.LIVING, before.get(peer))) {
                address.ifPresent(it -> book.left(peer, incarnation(owner), it));
            } else {
                address.ifPresent(it -> book.forgotten(peer, incarnation(owner), it));
            }
        }
    }

    private static boolean is(Phase phase, @Nullable OwnerView owner) {
        return owner != null && owner.phase() == phase;
    }

    private static long incarnation(OwnerView owner) {
        return owner.stateVersion().incarnation();
    }

    private static Optional<InetSocketAddress> addressIn(Bytes description) {
        return PeerDescription.decode(description)
                .flatMap(it -> HostPort.parseAddress(it.gossipAddress()));
    }
}
