package io.epmesh.gossip;

import java.util.Set;
import java.util.stream.Collectors;
import org.pcollections.PMap;

/// All replicated state at one moment. Immutable and thread-safe.
///
/// @param self this peer
/// @param owners by id, including this peer and those that have left
/// @param mappings by key
public record Snapshot(PeerId self, PMap<PeerId, OwnerView> owners, PMap<Key, Mapping> mappings) {
    /// {@return the other peers that are running}
    public Set<PeerId> livingOthers() {
        return owners.values().stream()
                .filter(it -> it.phase() == Phase.LIVING && !it.id().equals(self))
                .map(OwnerView::id)
                .collect(Collectors.toUnmodifiableSet());
    }

    /// Whether an owner is running.
    public enum Phase {
        /// It is running, and its entries are current.
        LIVING,
        /// It is silent. Its entries are the last known ones, and are being verified.
        ORPHANED,
        /// It left, or was forgotten: it has no entries.
        LEFT
    }

    /// One owner.
    ///
    /// @param id the owner's id
    /// @param stamp of its entries
    /// @param beat its last known beat
    /// @param phase whether it is running
    /// @param quarantined it published more than one owner may, so its entries are ignored
    /// @param entries what it published; none while it is quarantined
    /// @param findings about its entries; empty while it is living
    /// @param description its last value under [Key#DESCRIPTION], also after it left; may be empty
    public record OwnerView(
            PeerId id,
            Stamp stamp,
            Beat beat,
            Phase phase,
            boolean quarantined,
            PMap<Key, Bytes> entries,
            PMap<Key, Finding> findings,
            Bytes description) {}
}
