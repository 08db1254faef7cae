package io.epmesh.names.table;

import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.NodeEntry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Counts names by visiting all of them.
public final class CountedNames {
    private CountedNames() {}

    static NameCounts of(NameTable table) {
        return of(
                table.names().stream().flatMap(it -> table.entries(it).stream()).toList(),
                table.mappings().stream()
                        .flatMap(it -> table.mappingsOf(it).values().stream())
                        .toList());
    }

    public static NameCounts of(List<NodeEntry> names, List<MappingEntry> mappings) {
        Map<NameCounts.Kind, Integer> winners = new HashMap<>();
        Set<FullName> conflicts = new HashSet<>();
        for (NodeEntry it : names.stream().filter(NodeEntry::winner).toList()) {
            winners.merge(new NameCounts.Kind(it.source(), it.state()), 1, Integer::sum);
            if (it.conflicting()) {
                conflicts.add(it.node());
            }
        }
        mappings.stream()
                .filter(it -> !it.conflicts().isEmpty())
                .forEach(it -> conflicts.add(it.node()));
        return new NameCounts(winners, conflicts.size());
    }
}
