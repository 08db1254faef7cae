package io.epmesh.addon.relay.rules;

import io.epmesh.names.FullName;
import io.epmesh.names.NodePattern;
import io.epmesh.names.table.NameTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Checks whether the node patterns in a command cover the patterns of an existing rule, even if
/// the two use different names for the same node. An instance caches lookups, so use it for only
/// one command.
final class Coverage {
    private final NameTable names;
    private final Map<NodePattern, NodeMatcher> nodes = new HashMap<>();

    Coverage(NameTable names) {
        this.names = names;
    }

    boolean covers(List<NodePair> named, NodePair pair) {
        return named.stream().anyMatch(it -> covers(it, pair));
    }

    boolean covers(NodePair wide, NodePair pair) {
        return (covers(wide.low(), pair.low()) && covers(wide.high(), pair.high()))
                || (covers(wide.low(), pair.high()) && covers(wide.high(), pair.low()));
    }

    boolean covers(List<NodePattern> listed, NodePattern pattern) {
        return listed.stream().anyMatch(it -> covers(it, pattern));
    }

    /// Whether `pair` would split `group`: each side of the pair covers a member of the group.
    boolean divides(NodePair pair, List<NodePattern> group) {
        return group.stream().anyMatch(it -> covers(pair.low(), it))
                && group.stream().anyMatch(it -> covers(pair.high(), it));
    }

    private boolean covers(NodePattern wide, NodePattern pattern) {
        if (!pattern.isName()) {
            return wide.covers(pattern);
        }
        return (!wide.isName() || wide.name().equals(pattern.name()))
                && nodes.computeIfAbsent(pattern, this::matcher).matches(wide);
    }

    private NodeMatcher matcher(NodePattern name) {
        return new NodeMatcher(names, FullName.parse(name.toString()));
    }
}
