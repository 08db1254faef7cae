package io.epmesh.node.report;

import io.epmesh.names.rules.RuleEntry;
import java.util.List;

/// The cables of the mesh and the rules for them.
///
/// @param rules the rules that apply, sorted by pair
/// @param cables grouped by relay, the oldest of each first
/// @param silent peers whose relay did not answer
public record CableList(List<RuleEntry> rules, List<CableEntry> cables, List<String> silent) {
    public CableList {
        rules = List.copyOf(rules);
        cables = List.copyOf(cables);
        silent = List.copyOf(silent);
    }
}
