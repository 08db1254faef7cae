package io.epmesh.cli.mappings;

import io.epmesh.api.session.MappingBatch;
import io.epmesh.names.FullName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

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

    /// Moves as many waiting changes to `batch` as fit into one request, but at most `limit`, and
    /// returns that request.
    static MappingBatch takeBatch(
            Queue<ImportChange> waiting, int limit, List<ImportChange> batch) {
        List<MappingBatch.Change> changes = new ArrayList<>();
        int bytes = 0;
        while (!waiting.isEmpty() && changes.size() < limit) {
            MappingBatch.Change next = waiting.element().inBatch();
            bytes += next.bytes();
            if (bytes > MappingBatch.MAX_BYTES) {
                break;
            }
            changes.add(next);
            batch.add(waiting.remove());
        }
        return new MappingBatch(changes);
    }

    boolean isRemoval() {
        return row.isEmpty();
    }

    /// Names the change in an error message.
    String label() {
        return row.map(it -> "line " + it.position()).orElse("removing " + node);
    }

    MappingBatch.Change inBatch() {
        return row.map(it -> MappingBatch.Change.of(it.request()))
                .orElseGet(() -> MappingBatch.Change.removal(node));
    }
}
