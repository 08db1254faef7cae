package io.epmesh.addon.relay;

import io.epmesh.addon.relay.api.CableEntry;
import java.util.List;

/// The cables of the mesh. Immutable.
///
/// @param cables grouped by peer, this one first, each from the oldest; cut short if there are very
///   many
/// @param silent other peers that have a relay and did not answer in time: `HOST (ID)`
public record MeshCables(List<CableEntry> cables, List<String> silent) {
    public MeshCables {
        cables = List.copyOf(cables);
        silent = List.copyOf(silent);
    }
}
