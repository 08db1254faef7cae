package io.epmesh.gossip;

import java.util.List;

/// How some edits of mappings relate to the limits, before they are written.
///
/// @param room what the limits leave now
/// @param edits for each edit, by how much it would make the mappings grow
public record MappingGrowth(MappingSpace room, List<MappingSpace> edits) {
    public MappingGrowth {
        edits = List.copyOf(edits);
    }
}
