package io.epmesh.core.mesh;

import io.epmesh.gossip.Changes;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.table.NameTable;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.pcollections.PMap;
import org.pcollections.TreePMap;

/// The other peers that this peer knows, or knew before it restarted. Immutable.
///
/// Remembered peers are not passed to gossip at startup. Gossip would report all of them as dead,
/// and each living peer would have to refute that.
///
/// @param present the peers that the current name table lists
/// @param absent peers that are only remembered: gossip has not reported them since this peer
///   started or took a new id
record SavedPeers(PMap<PeerId, SavedPeer> present, PMap<PeerId, SavedPeer> absent) {
    static final SavedPeers NONE = new SavedPeers(TreePMap.empty(), TreePMap.empty());

    /// Starts from an empty table, so all given peers are absent.
    static SavedPeers of(Collection<SavedPeer> members, Instant now) {
        PMap<PeerId, SavedPeer> absent = NONE.absent;
        for (SavedPeer member : members) {
            absent = member.isExpired(now) ? absent : absent.plus(member.id(), member.asDead(now));
        }
        return new SavedPeers(NONE.present, absent);
    }

    List<SavedPeer> all() {
        return Stream.concat(present.values().stream(), absent.values().stream()).toList();
    }

    List<SavedPeer> absentAt(Instant now) {
        return absent.values().stream().filter(it -> !it.isExpired(now)).toList();
    }

    /// Updates the saved peers from a new name table. Returns `this` if no peer has changed.
    SavedPeers next(NameTable table, Changes changes, Instant now) {
        Set<PeerId> changed = new HashSet<>(changes.owners());
        changes.entries()
                .forEach((owner, keys) -> {
                    if (keys.contains(PeerDescription.KEY)) {
                        changed.add(owner);
                    }
                });
        if (changed.isEmpty()) {
            return this;
        }
        PMap<PeerId, SavedPeer> known = present;
        for (PeerId id : changed) {
            Optional<SavedPeer> member = member(id, table, now);
            known = member.isPresent() ? known.plus(id, member.get()) : known.minus(id);
        }
        List<PeerDescription> described =
                changed.stream().flatMap(id -> table.description(id).stream()).toList();
        List<PeerId> superseded =
                absent.values().stream()
                        .filter(it ->
                                changed.contains(it.id())
                                        || described.stream().anyMatch(it::isReplacedBy))
                        .map(SavedPeer::id)
                        .toList();
        return new SavedPeers(known, absent.minusAll(superseded));
    }

    /// Empty for this peer, and for one that has left or was reaped.
    private Optional<SavedPeer> member(PeerId id, NameTable table, Instant now) {
        OwnerView owner = table.snapshot().owners().get(id);
        if (owner == null || id.equals(table.snapshot().self())) {
            return Optional.empty();
        }
        Optional<Instant> deadSince =
                owner.phase() == Phase.LIVING
                        ? Optional.empty()
                        : Optional.ofNullable(present.getOrDefault(id, absent.get(id)))
                                .flatMap(SavedPeer::deadSince)
                                .or(() -> Optional.of(now));
        return table.description(id)
                .map(it -> new SavedPeer(id, owner.stateVersion().incarnation(), deadSince, it));
    }
}
