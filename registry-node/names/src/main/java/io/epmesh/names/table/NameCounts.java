package io.epmesh.names.table;

import io.epmesh.names.NodeEntry;
import java.util.HashMap;
import java.util.Map;

/// How many names a table has, for the metrics.
///
/// @param winners the number of names for each kind of winning entry; no number is 0
/// @param conflicts the names with several entries, or with concurrent mappings that differ
public record NameCounts(Map<Kind, Integer> winners, int conflicts) {
    /// The properties of an entry by which names are counted.
    public record Kind(NodeEntry.Source source, NodeEntry.State state) {}

    public NameCounts {
        winners = Map.copyOf(winners);
    }

    /// Returns the counts of winners after an update of the table.
    static Map<Kind, Integer> after(
            Map<Kind, Integer> before, Iterable<IndexEdit.Change<RankedEntry>> changes) {
        Map<Kind, Integer> counts = new HashMap<>(before);
        for (IndexEdit.Change<RankedEntry> change : changes) {
            if (!change.before.isEmpty()) {
                add(counts, change.before.getFirst().entry(), -1);
            }
            if (!change.after.isEmpty()) {
                add(counts, change.after.getFirst().entry(), 1);
            }
        }
        counts.values().removeIf(it -> it == 0);
        return counts;
    }

    private static void add(Map<Kind, Integer> counts, NodeEntry first, int step) {
        if (first.winner()) {
            counts.merge(new Kind(first.source(), first.state()), step, Integer::sum);
        }
    }
}
