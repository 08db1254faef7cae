package io.epmesh.node.cables;

import io.epmesh.names.cuts.CutEntry;
import java.util.List;

/// The cables of the mesh and the orders for them.
///
/// @param cuts the orders that apply, sorted by pair
/// @param cables grouped by relay, the oldest of each first
/// @param silent peers whose relay did not answer
public record CableList(List<CutEntry> cuts, List<CableEntry> cables, List<String> silent) {
    public CableList {
        cuts = List.copyOf(cuts);
        cables = List.copyOf(cables);
        silent = List.copyOf(silent);
    }
}
