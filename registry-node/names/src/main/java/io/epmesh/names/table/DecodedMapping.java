package io.epmesh.names.table;

import io.epmesh.gossip.Mapping;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingTarget;
import io.epmesh.names.NodeMapping;
import java.util.ArrayList;
import java.util.List;

/// A replicated mapping, with its winning value decoded.
///
/// @param target the target of `value`, which several indexes need
record DecodedMapping(Mapping stored, NodeMapping value, MappingTarget target) {
    /// Decodes the mappings of a name, and leaves out those that this version cannot read.
    static List<DecodedMapping> of(FullName name, List<Mapping> stored) {
        List<DecodedMapping> decoded = new ArrayList<>(stored.size());
        for (Mapping mapping : stored) {
            NodeMapping.decode(name, mapping.winner().value())
                    .ifPresent(it -> decoded.add(new DecodedMapping(mapping, it, it.target())));
        }
        return decoded;
    }
}
