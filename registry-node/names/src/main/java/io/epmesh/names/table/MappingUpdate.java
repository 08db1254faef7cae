package io.epmesh.names.table;

import io.epmesh.gossip.Key;
import io.epmesh.gossip.Mapping;
import io.epmesh.gossip.Snapshot;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeMapping;
import java.util.Optional;

/// The mapping under one key in two successive snapshots, decoded once for all indexes.
///
/// @param stored the replicated value in the later snapshot
record MappingUpdate(
        Key key,
        FullName name,
        Optional<NodeMapping> before,
        Optional<NodeMapping> after,
        Optional<Mapping> stored) {
    /// Empty if neither snapshot has a mapping that this version can read.
    static Optional<MappingUpdate> of(Key key, Snapshot earlier, Snapshot later) {
        Optional<Mapping> stored = Optional.ofNullable(later.mappings().get(key));
        Optional<NodeMapping> before = decode(Optional.ofNullable(earlier.mappings().get(key)));
        Optional<NodeMapping> after = decode(stored);
        return (after.isPresent() ? after : before)
                .map(it -> new MappingUpdate(key, it.node(), before, after, stored));
    }

    private static Optional<NodeMapping> decode(Optional<Mapping> stored) {
        return stored.flatMap(it -> NodeMapping.decode(it.key(), it.winner().value()));
    }
}
