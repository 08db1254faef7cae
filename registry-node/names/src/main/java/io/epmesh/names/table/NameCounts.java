package io.epmesh.names.table;

import io.epmesh.names.NodeEntry;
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

    /// {@return how many names have a winning entry}
    public int names() {
        return winners.values().stream().mapToInt(Integer::intValue).sum();
    }
}
