package io.epmesh.addon.relay.api;

import io.epmesh.addon.relay.rules.RuleEntry;
import java.util.List;

/// The mesh's relayed connections between nodes (cables), and the rules that cut or slow them.
///
/// @param rules the active rules, sorted by pair of nodes
/// @param cables grouped by relay, and oldest first within each group
/// @param silent the peers whose relay did not answer
public record CableList(List<RuleEntry> rules, List<CableEntry> cables, List<String> silent) {
    public CableList {
        rules = List.copyOf(rules);
        cables = List.copyOf(cables);
        silent = List.copyOf(silent);
    }
}
