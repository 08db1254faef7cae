package io.epmesh.cli.mappings;

import io.epmesh.api.session.MappingBatch;
import io.epmesh.api.session.MeshClient;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.FullName;
import java.util.Optional;

/// One write of an import.
///
/// @param row the mapping to add, with its address; empty for a removal
record ImportChange(FullName node, Optional<MappingFile.Row> row) {
    static ImportChange of(MappingFile.Row row) {
        return new ImportChange(row.request().node(), Optional.of(row));
    }

    static ImportChange removal(FullName node) {
        return new ImportChange(node, Optional.empty());
    }

    /// Names the change in an error message.
    String label() {
        return row.map(it -> "line " + it.position()).orElse("removing " + node);
    }

    MappingBatch.Change inBatch() {
        return row.map(it -> MappingBatch.Change.of(it.request()))
                .orElseGet(() -> MappingBatch.Change.removal(node));
    }

    WriteOutcome writeAlone(MeshClient client) {
        return row.map(it -> client.importMapping(it.request()))
                .orElseGet(() -> client.removeMapping(node.toString()));
    }
}
