package io.epmesh.addon.relay.rules;

import io.epmesh.names.NodePattern;
import io.epmesh.names.Ranges;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// A network partition, given as groups of nodes. It selects the link between any two listed nodes
/// that share no group. Each link is directed from the node that is listed first.
///
/// @param groups at least one that is not empty; empty ones are dropped. A pattern may be in
///   several groups, but no node may match two different patterns
public record Partition(List<List<NodePattern>> groups) implements Links {
    /// The maximum number of wildcard patterns. Each must be checked for overlap with every other
    /// pattern.
    private static final int MAX_GLOBS = 100;

    public Partition {
        groups = groups.stream().filter(it -> !it.isEmpty()).map(List::copyOf).toList();
        if (groups.isEmpty()) {
            throw new IllegalArgumentException("groups: no node (expected: at least one)");
        }
        Ranges.check("nodes in all groups", groups.stream().mapToInt(List::size).sum(), 1, LIMIT);
        List<NodePattern> patterns = patterns(groups);
        if (patterns.contains(NodePattern.ANY)) {
            throw new IllegalArgumentException(
                    "group: * (expected: nodes or hosts; use a cut to isolate nodes from all others)");
        }
        Ranges.check("pairs", links(groups).size(), 0, LIMIT);
        List<NodePattern> globs = patterns.stream().filter(it -> !it.isName()).toList();
        Ranges.check("hosts and patterns in all groups", globs.size(), 0, MAX_GLOBS);
        for (NodePattern one : globs) {
            for (NodePattern other : patterns) {
                if (!one.equals(other) && one.overlaps(other)) {
                    throw new IllegalArgumentException(
                            "a node could match both %s and %s (expected: each node named in one way)"
                                    .formatted(one, other));
                }
            }
        }
    }

    /// Reads the groups.
    ///
    /// @param groups texts for [NodePattern#parse]
    public static Partition parse(List<List<String>> groups) {
        return new Partition(
                groups.stream().map(it -> it.stream().map(NodePattern::parse).toList()).toList());
    }

    @Override
    public Form form() {
        return Form.PARTITION;
    }

    @Override
    public List<Link> all() {
        return links(groups);
    }

    @Override
    public List<NodePattern> patterns() {
        return patterns(groups);
    }

    private static List<NodePattern> patterns(List<List<NodePattern>> groups) {
        return groups.stream().flatMap(List::stream).distinct().toList();
    }

    private static List<Link> links(List<List<NodePattern>> groups) {
        List<Link> links = new ArrayList<>();
        Set<NodePattern> later = new LinkedHashSet<>(patterns(groups));
        for (NodePattern from : patterns(groups)) {
            later.remove(from);
            Set<NodePattern> reached = new HashSet<>();
            groups.stream().filter(it -> it.contains(from)).forEach(reached::addAll);
            later.stream()
                    .filter(to -> !reached.contains(to))
                    .forEach(to -> links.add(new Link(from, to)));
        }
        return links;
    }

    /// {@return the groups, for display}
    @Override
    public String toString() {
        return String.join(" | ", groups.stream().map(Sides::text).toList());
    }
}
