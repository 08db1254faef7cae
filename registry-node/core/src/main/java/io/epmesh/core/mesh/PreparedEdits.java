package io.epmesh.core.mesh;

import io.epmesh.gossip.MappingChange;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEdits;
import io.epmesh.names.MappingRequest;
import io.epmesh.names.MappingTarget;
import io.epmesh.names.NodeMapping;
import io.epmesh.names.table.MappingChanges;
import io.epmesh.names.table.NameTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// A batch of edits, with the table against which they are translated for gossip.
record PreparedEdits(MappingEdits edits, NameTable table) {
    /// The changes that gossip replicates for each edit, additions first.
    List<List<MappingChange>> changes() {
        List<List<MappingChange>> changes = new ArrayList<>();
        String writer = table.hostsHere().getFirst();
        for (MappingRequest it : edits.additions()) {
            changes.add(MappingChanges.put(NodeMapping.of(it, target(it), writer), table));
        }
        edits.removals().forEach(node -> changes.add(MappingChanges.remove(node, table)));
        return changes;
    }

    /// The edits that make a difference on this peer. The others are written too, because they
    /// supersede the writes of hosts that this peer cannot reach.
    MappingEdits changed() {
        return new MappingEdits(
                edits.additions().stream()
                        .filter(it -> !isRepeated(it, target(it), table))
                        .toList(),
                edits.removals().stream().filter(this::removesAny).toList());
    }

    private boolean removesAny(FullName node) {
        return MappingChanges.remove(node, table).stream()
                .anyMatch(it -> table.mappingsOf(node).containsKey(it.key()));
    }

    private MappingTarget target(MappingRequest request) {
        Function<String, Optional<String>> unused = _ -> Optional.empty(); // all have an address
        return MappingTarget.of(request, table.peerHosts(), unused, unused).orElseThrow();
    }

    /// Whether a request would change only the writer and the time of an existing mapping.
    static boolean isRepeated(MappingRequest request, MappingTarget target, NameTable table) {
        return MappingChanges.replaced(request.node(), table)
                .filter(old -> old.hasTarget(request, target) && old.hasSettingsOf(request))
                .isPresent();
    }
}
