package io.epmesh.gossip;

import java.util.Map;
import java.util.Set;

/// The differences between a snapshot and the previous snapshot. An owner is a peer that publishes
/// entries.
///
/// @param entries by owner, the keys whose values were added, removed or changed
/// @param owners owners whose phase, quarantine or check results changed, which may affect all
///   their entries, and owners that are no longer known
/// @param mappings the keys of the mappings whose candidate values changed
public record Changes(Map<PeerId, Set<Key>> entries, Set<PeerId> owners, Set<Key> mappings) {
    public boolean isEmpty() {
        return entries.isEmpty() && owners.isEmpty() && mappings.isEmpty();
    }
}
