package io.epmesh.names.table;

import io.epmesh.gossip.Key;
import io.epmesh.gossip.MappingChange;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.NodeMapping;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// The replicated changes that add or remove a mapping on this host. They never touch the
/// `localhost` names of another host of the mesh.
public final class MappingChanges {
    private MappingChanges() {}

    /// {@return the changes that add a mapping, replacing any mapping for the same node}
    public static List<MappingChange> put(NodeMapping mapping, NameTable table) {
        return withRemovals(
                MappingChange.put(mapping.key(), mapping.encode()),
                mapping.node().hasLoopbackHost() ? table.mappingsOf(mapping.node()) : Map.of(),
                table.hostsHere()::contains);
    }

    /// {@return the changes that remove the mapping of a name} For `localhost` they include the
    /// mappings of hosts that have left the mesh, which nobody else would remove.
    public static List<MappingChange> remove(FullName node, NameTable table) {
        return withRemovals(
                MappingChange.remove(NodeMapping.key(node, table.hostsHere().getFirst())),
                table.mappingsOf(node),
                writer -> table.hostsHere().contains(writer) || !isInMesh(writer, table));
    }

    /// {@return the mapping that a put on this host would replace}
    public static Optional<MappingEntry> replaced(FullName node, NameTable table) {
        return table.mappingsOf(node).values().stream()
                .filter(it ->
                        !node.hasLoopbackHost()
                                || table.hostsHere().contains(it.writer().orElse("")))
                .findFirst();
    }

    private static boolean isInMesh(String host, NameTable table) {
        return table.descriptions().values().stream().anyMatch(peer -> peer.hosts().contains(host));
    }

    private static List<MappingChange> withRemovals(
            MappingChange change, Map<Key, MappingEntry> existing, Predicate<String> byWriter) {
        List<MappingChange> changes = new ArrayList<>(List.of(change));
        existing.forEach((key, mapping) -> {
            if (!key.equals(change.key()) && byWriter.test(mapping.writer().orElse(""))) {
                changes.add(MappingChange.remove(key));
            }
        });
        return changes;
    }
}
