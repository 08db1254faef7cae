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

/// A batch of edits, translated into the changes that gossip replicates.
///
/// @param changes the changes of each edit, additions first
/// @param changed the edits that make a difference on this peer. The others are written too,
///   because they supersede the writes of hosts that this peer cannot reach
record PreparedEdits(List<List<MappingChange>> changes, MappingEdits changed) {
    static PreparedEdits of(MappingEdits edits, NameTable table) {
        List<List<MappingChange>> changes = new ArrayList<>();
        List<MappingRequest> added = new ArrayList<>();
        List<FullName> removed = new ArrayList<>();
        String writer = table.hostsHere().getFirst();
        Function<String, Optional<String>> unused = _ -> Optional.empty(); // all have an address
        for (MappingRequest request : edits.additions()) {
            MappingTarget target =
                    MappingTarget.of(request, table.peerHosts(), unused, unused).orElseThrow();
            changes.add(MappingChanges.put(NodeMapping.of(request, target, writer), table));
            if (!isRepeated(request, target, table)) {
                added.add(request);
            }
        }
        for (FullName node : edits.removals()) {
            List<MappingChange> removal = MappingChanges.remove(node, table);
            changes.add(removal);
            if (removal.stream().anyMatch(it -> table.mappingsOf(node).containsKey(it.key()))) {
                removed.add(node);
            }
        }
        return new PreparedEdits(changes, new MappingEdits(added, removed));
    }

    /// Whether a request would change only the writer and the time of an existing mapping.
    static boolean isRepeated(MappingRequest request, MappingTarget target, NameTable table) {
        return MappingChanges.replaced(request.node(), table)
                .filter(old -> old.hasTarget(request, target) && old.hasSettingsOf(request))
                .isPresent();
    }
}
