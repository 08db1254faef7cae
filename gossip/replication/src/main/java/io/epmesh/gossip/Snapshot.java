package io.epmesh.gossip;

import io.epmesh.base.bytes.Bytes;
import java.util.Set;
import java.util.stream.Collectors;
import org.pcollections.PMap;

/// All replicated state at one moment. Immutable and thread-safe.
///
/// @param owners includes this peer and those that have left
public record Snapshot(PeerId self, PMap<PeerId, OwnerView> owners, PMap<Key, Mapping> mappings) {
    public Set<PeerId> livingOthers() {
        return owners.values().stream()
                .filter(it -> it.phase() == Phase.LIVING && !it.id().equals(self))
                .map(OwnerView::id)
                .collect(Collectors.toUnmodifiableSet());
    }

    public enum Phase {
        /// The owner is running, and its entries are current.
        LIVING,
        /// The owner is dead, or its current entries have not arrived yet. The last known entries
        /// are shown, and are being verified.
        ORPHANED,
        /// The owner has left or was forgotten, and has no entries.
        LEFT
    }

    /// One peer and the entries that it owns.
    ///
    /// @param stateVersion the version of the entries
    /// @param heartbeat the owner's last known heartbeat
    /// @param quarantined whether the owner published more than the limits allow, so that its
    ///   entries are ignored
    /// @param entries what the owner published; none while it is quarantined
    /// @param checkResults the results of checking the entries; empty while the owner is living
    /// @param description the owner's last value under [Key#DESCRIPTION], also after it left; may
    ///   be empty
    public record OwnerView(
            PeerId id,
            StateVersion stateVersion,
            Heartbeat heartbeat,
            Phase phase,
            boolean quarantined,
            PMap<Key, Bytes> entries,
            PMap<Key, EntryCheckResult> checkResults,
            Bytes description) {}
}
